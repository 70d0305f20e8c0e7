package dev.funes.cluster;

/** The desired role of a node in the cluster. */
public sealed interface NodeDuty {

  /** The node hosts its share of the Raft groups. */
  record Active() implements NodeDuty {}

  /** The node's data Raft groups move to other nodes. */
  record Drained() implements NodeDuty {}

  /**
   * The node is permanently lost. Its successor replaces it in every Raft group, and it is then
   * removed.
   */
  record Replaced(NodeId successor) implements NodeDuty {}

  /** False for a node that is to lose its data Raft groups. */
  default boolean isActive() {
    return this instanceof Active;
  }
}

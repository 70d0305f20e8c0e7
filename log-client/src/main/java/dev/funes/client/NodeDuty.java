package dev.funes.client;

/** The administrative state of a node. */
public enum NodeDuty {
  /** Raft groups can be placed on the node. */
  ACTIVE,
  /** The node's data Raft groups are moving, or have moved, to other nodes. */
  DRAINED,
  /** The node is permanently lost, and a successor is taking its place. */
  REPLACED,
  /** The cluster reported a state that this client version does not know. */
  UNKNOWN
}

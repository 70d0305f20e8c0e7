package dev.funes.chaos.history;

/**
 * An event of the clients that only stay connected to one node. Connection ids are unique in a run.
 */
public sealed interface ConnectionOp extends WorkloadEvent {
  /** A node has accepted a connection. */
  record Connected(long nanos, long id, String client, int node) implements ConnectionOp {}

  /** The client has noticed that the connection is broken, or is about to close it. */
  record Disconnected(long nanos, long id) implements ConnectionOp {}

  /** A subscriber got the will of an MQTT connection. */
  record WillReceived(long nanos, long id) implements ConnectionOp {}
}

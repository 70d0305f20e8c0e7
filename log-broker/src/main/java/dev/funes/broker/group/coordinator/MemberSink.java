package dev.funes.broker.group.coordinator;

/**
 * Receives the coordinator's events for one member. Methods are called on the coordinator's thread
 * and must not block. No event follows {@link #ended} or {@link #left}.
 */
public interface MemberSink {
  /** Returns false if the member's stream has failed or been closed. */
  boolean isOpen();

  /** Called when the member has joined or has changed its subscription. */
  void joined(String memberId, int heartbeatMillis);

  /** Called with the member's complete assignment whenever it changes. */
  void assigned(FullAssignment assigned);

  /** Called in response to a heartbeat, with the group's current generation. */
  void heartbeat(long generation);

  /** Called when the member's request to leave has completed. */
  void left();

  /**
   * Called when the join failed, the member was removed, or this node is no longer the coordinator.
   */
  void ended(GroupProblem problem);
}

package dev.funes.broker.group.coordinator;

import dev.funes.group.ClassicMember;

/**
 * A request of Kafka's classic protocol to a native group. An instance id is empty if there is
 * none.
 */
public sealed interface ClassicRequest {
  /**
   * A member joins or rejoins.
   *
   * @param returning true if it presented its id; otherwise the id is new
   */
  record Join(ClassicMember member, boolean returning) implements ClassicRequest {}

  /** A member asks for its assignment. It may leave the protocol empty. */
  record Sync(String memberId, String instanceId, int generation, String protocol)
      implements ClassicRequest {}

  record Heartbeat(String memberId, String instanceId, int generation) implements ClassicRequest {}

  /** Removes a member of any protocol. An instance id alone identifies it. */
  record Leave(String memberId, String instanceId) implements ClassicRequest {}
}

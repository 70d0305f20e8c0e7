package dev.funes.broker.group.coordinator;

/** The result of a {@link GroupEvent}, which is delivered once the new record is committed. */
sealed interface EventResult {

  record Done() implements EventResult {}

  /**
   * The member has joined.
   *
   * @param formerId the static member that it replaced, or empty
   */
  record Joined(String memberId, String formerId) implements EventResult {}

  /** The member was removed at an operator's request. */
  record Kicked(String memberId, int sessionTimeoutMillis) implements EventResult {}

  record UnknownMember() implements EventResult {}

  /** Another process has joined with the member's instance id. */
  record Replaced() implements EventResult {}

  /** The group has reached its maximum number of members. */
  record Full(int membersMax) implements EventResult {}

  /** The event conflicts with the classic protocol, or with the protocols of classic members. */
  record Incompatible() implements EventResult {}

  /** Another reset is in progress. */
  record Resetting() implements EventResult {}
}

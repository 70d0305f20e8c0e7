package dev.funes.broker.group.coordinator;

import dev.funes.cluster.NodeId;
import dev.funes.replication.command.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * The failure of a consumer group operation. It is an expected outcome, not a fault of the node, so
 * it has no stack trace.
 */
public final class GroupProblem extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The reason for the failure. */
  public sealed interface Kind {
    /** The consumer group does not exist. */
    record UnknownGroup() implements Kind {}

    /** The group has no such member, for example because its session has expired. */
    record UnknownMember() implements Kind {}

    /** An operator removed the member. */
    record Kicked() implements Kind {}

    /** Another process has joined with the same instance id. */
    record Replaced() implements Kind {}

    /** The operation requires a group without members. */
    record NotEmpty() implements Kind {}

    /** Another offset reset is in progress. */
    record Resetting() implements Kind {}

    /** The group has reached its maximum number of members. */
    record MembersFull(int membersMax) implements Kind {}

    /** The group's state would exceed the size limit of one replicated command. */
    record TooLarge() implements Kind {}

    /** This node is not the coordinator. The leader is null if it is unknown. */
    record NotCoordinator(@Nullable NodeId leader) implements Kind {}

    /** The operation had no effect and can be retried. */
    record Unavailable() implements Kind {}

    /** The operation may or may not have taken effect. */
    record UnknownOutcome() implements Kind {}
  }

  private final transient Kind kind;

  GroupProblem(Kind kind, String message) {
    super(message, null, false, false);
    this.kind = kind;
  }

  static GroupProblem unavailable(String message) {
    return new GroupProblem(new Kind.Unavailable(), message);
  }

  static GroupProblem unknownOutcome(String message) {
    return new GroupProblem(new Kind.UnknownOutcome(), message);
  }

  static GroupProblem unknownMember(String group, String memberId) {
    return new GroupProblem(
        new Kind.UnknownMember(), "group %s has no member %s".formatted(group, memberId));
  }

  static GroupProblem replaced() {
    return new GroupProblem(
        new Kind.Replaced(), "another process has joined with the same instance id");
  }

  static GroupProblem kicked() {
    return new GroupProblem(new Kind.Kicked(), "the member was removed by an operator");
  }

  static GroupProblem membersFull(String group, int membersMax) {
    return new GroupProblem(
        new Kind.MembersFull(membersMax),
        "group %s has reached its limit of %d members (group-members-max)"
            .formatted(group, membersMax));
  }

  static GroupProblem notEmpty(String group, int memberCount) {
    return new GroupProblem(
        new Kind.NotEmpty(),
        "group %s has %d member%s; only an empty group can be deleted"
            .formatted(group, memberCount, memberCount == 1 ? "" : "s"));
  }

  /** The problem with a change that needs a classic group to be empty. */
  public static GroupProblem classicMembers(String group) {
    return new GroupProblem(
        new Kind.NotEmpty(),
        "group " + group + " has members that use Kafka's classic protocol; stop them first");
  }

  static GroupProblem cannotMigrate(String group, String why) {
    return new GroupProblem(
        new Kind.NotEmpty(),
        "classic group %s cannot change its protocol while it runs, because %s"
            .formatted(group, why));
  }

  /** The problem with a request that reached the coordinator of the group's former kind. */
  public static GroupProblem migrated(String group) {
    return unavailable("group " + group + " has just changed its protocol");
  }

  static GroupProblem resetting(String group) {
    return new GroupProblem(
        new Kind.Resetting(), "another reset of group " + group + " is in progress");
  }

  static GroupProblem tooLarge(String group, String why) {
    return new GroupProblem(
        new Kind.TooLarge(), "group %s would become too large: %s".formatted(group, why));
  }

  /** Maps an unsuccessful outcome to a problem. A null outcome counts as unknown. */
  static GroupProblem of(String group, @Nullable Outcome outcome) {
    return switch (outcome) {
      case Outcome.NotLeader(var leader, boolean unknown) ->
          unknown
              ? unknownOutcome("leadership changed while the request was in flight")
              : new GroupProblem(
                  new Kind.NotCoordinator(leader), "another node coordinates group " + group);
      case Outcome.VersionConflict _ ->
          unavailable("group " + group + " was modified concurrently");
      case Outcome.ClassicRejection _ -> classicMembers(group);
      case null, default ->
          unknownOutcome("the outcome of the group update is unknown: " + outcome);
    };
  }

  public Kind kind() {
    return kind;
  }

  /** Returns the human-readable message. */
  public String text() {
    return String.valueOf(getMessage());
  }
}

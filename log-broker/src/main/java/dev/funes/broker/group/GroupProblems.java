package dev.funes.broker.group;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.group.coordinator.GroupProblem;
import dev.funes.broker.group.coordinator.GroupProblem.Kind;
import dev.funes.cluster.Placement;
import java.util.concurrent.CompletableFuture;

/** Maps the coordinator's failures to broker errors. */
final class GroupProblems {
  private GroupProblems() {}

  static BrokerError error(Placement placement, GroupProblem problem) {
    String text = problem.text();
    return switch (problem.kind()) {
      case Kind.UnknownGroup() -> BrokerErrors.of(ErrorCode.UNKNOWN_GROUP, text).withField("group");
      case Kind.UnknownMember() ->
          BrokerErrors.of(ErrorCode.UNKNOWN_MEMBER, text).withField("member_id");
      case Kind.Kicked() -> BrokerErrors.of(ErrorCode.MEMBER_KICKED, text);
      case Kind.Replaced() -> BrokerErrors.of(ErrorCode.MEMBER_REPLACED, text);
      case Kind.NotEmpty _ -> BrokerErrors.of(ErrorCode.GROUP_NOT_EMPTY, text);
      case Kind.Resetting() -> BrokerErrors.of(ErrorCode.GROUP_RESETTING, text);
      case Kind.MembersFull(int membersMax) ->
          BrokerErrors.overLimit(ErrorCode.LIMIT_EXCEEDED, "group-members-max", text, membersMax);
      case Kind.TooLarge() -> BrokerErrors.of(ErrorCode.LIMIT_EXCEEDED, text);
      case Kind.NotCoordinator(var leader) -> BrokerErrors.notLeader(placement, leader);
      case Kind.Unavailable() -> BrokerErrors.unavailable(text);
      case Kind.UnknownOutcome() -> BrokerErrors.unknownOutcome(text);
    };
  }

  /** Converts a future's {@link GroupProblem} to a {@link BrokerException}. */
  static <T> CompletableFuture<T> mapped(Placement placement, CompletableFuture<T> future) {
    return future.exceptionallyCompose(failure ->
        CompletableFuture.failedFuture(
            BrokerErrors.unwrap(failure) instanceof GroupProblem problem
                ? new BrokerException(error(placement, problem))
                : failure));
  }
}

package dev.funes.broker.group.classic;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ClassicGroupApi.Identity;
import dev.funes.broker.ClassicGroupApi.Join;
import dev.funes.broker.ClassicGroupApi.Joined;
import dev.funes.broker.ClassicGroupApi.Status;
import dev.funes.broker.ClassicGroupApi.Sync;
import dev.funes.broker.ClassicGroupApi.Synced;
import dev.funes.broker.group.coordinator.ClassicRequest;
import dev.funes.broker.group.coordinator.ClassicResult;
import dev.funes.broker.group.coordinator.ClassicResult.Code;
import dev.funes.broker.group.coordinator.GroupCoordinator;
import dev.funes.broker.group.coordinator.GroupProblem;
import dev.funes.group.ClassicMember;
import dev.funes.group.ConsumerProtocol;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Passes classic requests to the native coordinator, which runs groups with both protocols.
 * Thread-safe.
 */
final class MixedGroups {
  private final GroupCoordinator coordinator;
  private final InstantSource clock;

  MixedGroups(GroupCoordinator coordinator, InstantSource clock) {
    this.coordinator = coordinator;
    this.clock = clock;
  }

  /** The response names no leader, so no member computes an assignment. */
  CompletableFuture<Joined> join(String group, Join join, String host) {
    String presented = join.member().memberId();
    Status status = validate(join);
    if (status != Status.OK) {
      return CompletableFuture.completedFuture(Joined.rejected(status, presented));
    }
    String id = presented.isEmpty() ? ClassicJoins.newId(join) : presented;
    ClassicMember member = ClassicJoins.member(join, host, id, null, clock.millis());
    if (presented.isEmpty() && !member.isStatic() && join.twoStep()) {
      return CompletableFuture.completedFuture(Joined.rejected(Status.MEMBER_ID_REQUIRED, id));
    }
    return call(group, new ClassicRequest.Join(member, !presented.isEmpty()))
        .thenApply(result ->
            result instanceof ClassicResult.Admitted(int generation)
                ? new Joined(
                    Status.OK,
                    id,
                    generation,
                    ConsumerProtocol.TYPE,
                    join.protocols().getFirst().name(),
                    "",
                    List.of(),
                    false)
                : Joined.rejected(status(result), presented));
  }

  private static Status validate(Join join) {
    String id = join.member().memberId();
    if (id.length() > ClassicLimits.NAME_LENGTH_MAX || !ClassicJoins.isPrintable(id)) {
      return Status.UNKNOWN_MEMBER;
    }
    if (!ClassicLimits.allowsSessionTimeout(join.sessionTimeoutMillis())) {
      return Status.INVALID_SESSION_TIMEOUT;
    }
    return ConsumerProtocol.isUsedBy(join.protocolType())
        ? Status.OK
        : Status.INCONSISTENT_PROTOCOL;
  }

  CompletableFuture<Synced> sync(String group, Sync sync) {
    if (!sync.protocolType().isEmpty() && !ConsumerProtocol.isUsedBy(sync.protocolType())) {
      return CompletableFuture.completedFuture(Synced.rejected(Status.INCONSISTENT_PROTOCOL));
    }
    Identity member = sync.member();
    var request =
        new ClassicRequest.Sync(
            member.memberId(), member.instanceId(), sync.generation(), sync.protocol());
    return call(group, request)
        .thenApply(result ->
            result instanceof ClassicResult.Assigned(var protocol, var assignment, var topics)
                ? new Synced(Status.OK, ConsumerProtocol.TYPE, protocol, assignment, topics)
                : Synced.rejected(status(result)));
  }

  CompletableFuture<Status> heartbeat(String group, Identity member, int generation) {
    return call(
            group, new ClassicRequest.Heartbeat(member.memberId(), member.instanceId(), generation))
        .thenApply(MixedGroups::status);
  }

  CompletableFuture<List<Status>> leave(String group, List<Identity> members) {
    List<CompletableFuture<ClassicResult>> calls =
        members.stream()
            .map(each -> call(group, new ClassicRequest.Leave(each.memberId(), each.instanceId())))
            .toList();
    return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> calls.stream().map(each -> status(each.join())).toList());
  }

  private CompletableFuture<ClassicResult> call(String group, ClassicRequest request) {
    return coordinator
        .classic(group, request)
        .exceptionallyCompose(failure -> {
          if (!(BrokerErrors.unwrap(failure) instanceof GroupProblem problem)) {
            return CompletableFuture.failedFuture(failure);
          }
          return problem.kind() instanceof GroupProblem.Kind.TooLarge
              ? CompletableFuture.completedFuture(Code.FULL)
              : CompletableFuture.failedFuture(
                  new BrokerException(BrokerErrors.unavailable(problem.text())));
        });
  }

  private static Status status(ClassicResult result) {
    return switch (result) {
      case ClassicResult.Admitted _, ClassicResult.Assigned _ -> Status.OK;
      case Code code ->
          switch (code) {
            case OK -> Status.OK;
            case MUST_REJOIN -> Status.REBALANCING;
            case OTHER_GENERATION -> Status.OTHER_GENERATION;
            case UNKNOWN_MEMBER -> Status.UNKNOWN_MEMBER;
            case REPLACED -> Status.FENCED_INSTANCE;
            case INCOMPATIBLE -> Status.INCONSISTENT_PROTOCOL;
            case FULL -> Status.GROUP_FULL;
          };
    };
  }
}

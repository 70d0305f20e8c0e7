package dev.funes.broker.group.coordinator;

import static java.util.Objects.requireNonNull;

import dev.funes.broker.group.coordinator.ClassicResult.Code;
import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicMembership;
import dev.funes.group.ClassicRecord;
import dev.funes.group.Member;
import dev.funes.group.OwnedPartition;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Serves the classic members of one native group. A heartbeat asks a member to rejoin when its
 * partitions change, the join releases those that it has dropped, and the sync returns the
 * coordinator's assignment. No member waits for another. Coordinator's thread only.
 */
final class ClassicBridge {
  private final LiveGroup group;
  private final CoordinatorSessions sessions;
  private final CoordinatorContext coordinator;

  /** The members that have received their assignment since their last join. */
  private final Set<String> synced = new HashSet<>();

  ClassicBridge(LiveGroup group, CoordinatorSessions sessions, CoordinatorContext coordinator) {
    this.group = group;
    this.sessions = sessions;
    this.coordinator = coordinator;
  }

  /** Throws a {@link GroupProblem}, or fails with one, if the request should be retried. */
  CompletableFuture<ClassicResult> handle(ClassicRequest request) {
    if (members().isEmpty()) {
      throw GroupProblem.migrated(group.name());
    }
    return switch (request) {
      case ClassicRequest.Join join -> join(join.member(), join.returning());
      case ClassicRequest.Leave leave -> leave(leave.memberId(), leave.instanceId());
      case ClassicRequest.Sync sync ->
          renew(
              sync.memberId(),
              sync.instanceId(),
              sync.generation(),
              member -> sync(member, sync.protocol()));
      case ClassicRequest.Heartbeat(String id, String instanceId, int generation) ->
          renew(id, instanceId, generation, this::heartbeat);
    };
  }

  private CompletableFuture<ClassicResult> join(ClassicMember joining, boolean returning) {
    var subscription = RecordConversion.subscription(joining);
    boolean onlyFunesClients = sessions.connected().size() == members().size();
    if (subscription == null || onlyFunesClients) {
      return CompletableFuture.completedFuture(Code.INCOMPATIBLE);
    }
    Member before = find(joining.id(), "");
    if (before != null) {
      requireKnownTopics(before);
      sessions.renew(before.id());
    }
    // The second step of a first join also presents an id, but it claims no partition.
    boolean mustExist = returning && (joining.isStatic() || !subscription.owned().isEmpty());
    var event =
        new GroupEvent.ClassicJoin(
            RecordConversion.nativeMember(joining, subscription),
            mustExist,
            RecordConversion.ids(subscription.owned(), subscriptions().view()));
    return group
        .submit(event)
        .thenApply(result ->
            switch (result) {
              case EventResult.Joined joined -> admit(joined, before);
              case EventResult.Full _ -> Code.FULL;
              case EventResult.Replaced _ -> Code.REPLACED;
              case EventResult.Incompatible _ -> Code.INCOMPATIBLE;
              default -> Code.UNKNOWN_MEMBER;
            });
  }

  private ClassicResult admit(EventResult.Joined joined, @Nullable Member before) {
    int generation = Math.toIntExact(group.record().generation());
    sessions.end(joined.formerId(), GroupProblem.replaced());
    sessions.renew(joined.memberId());
    if (before != null && before.isClassic() && state(before).generation() < generation) {
      sessions.restartRebalanceTimeout(joined.memberId()); // A cooperative member joins twice.
    }
    synced.retainAll(members().stream().map(Member::id).collect(Collectors.toSet()));
    synced.remove(joined.memberId());
    return new ClassicResult.Admitted(generation);
  }

  private CompletableFuture<ClassicResult> renew(
      String memberId, String instanceId, int generation, Function<Member, ClassicResult> respond) {
    Member member = find(memberId, instanceId);
    if (member == null || !member.isClassic()) {
      return CompletableFuture.completedFuture(whyNot(instanceId));
    }
    if (generation != state(member).generation()) {
      return CompletableFuture.completedFuture(Code.OTHER_GENERATION);
    }
    sessions.renew(memberId);
    return CompletableFuture.completedFuture(
        state(member).interrupted() ? Code.MUST_REJOIN : respond.apply(member));
  }

  private ClassicResult sync(Member member, String protocol) {
    List<String> supported = state(member).protocolNames();
    if (!protocol.isEmpty() && !supported.contains(protocol)) {
      return Code.INCOMPATIBLE;
    }
    requireKnownTopics(member);
    synced.add(member.id());
    return new ClassicResult.Assigned(
        protocol.isEmpty() ? supported.getFirst() : protocol,
        RecordConversion.assignment(member, subscriptions().view()),
        member.topics());
  }

  private ClassicResult heartbeat(Member member) {
    synced.add(member.id()); // It may have synced with the previous coordinator.
    return member.isReconciling() || (isBehind(member) && isReturning())
        ? Code.MUST_REJOIN
        : Code.OK;
  }

  private CompletableFuture<ClassicResult> leave(String memberId, String instanceId) {
    Member member =
        memberId.isEmpty() ? group.withInstanceId(instanceId) : find(memberId, instanceId);
    if (member == null) {
      return CompletableFuture.completedFuture(whyNot(instanceId));
    }
    return group
        .submit(new GroupEvent.Leave(member.id(), GroupEvent.LeaveReason.ITSELF))
        .thenApply(_ -> {
          sessions.end(member.id(), GroupProblem.unknownMember(group.name(), member.id()));
          return Code.OK;
        });
  }

  /**
   * Returns the record with which the group can become classic again, or null if it cannot yet. All
   * members must have synced in the same generation. Otherwise the classic coordinator would reject
   * their commits, and a sticky assignor would ignore the partitions that they own.
   */
  @Nullable ClassicRecord classicRecord() {
    boolean ready =
        isReturning()
            && members().stream()
                .allMatch(member ->
                    synced.contains(member.id())
                        && !isBehind(member)
                        && !member.isReconciling()
                        && knowsTopics(member));
    if (!ready) {
      return null;
    }
    ClassicRecord next = RecordConversion.toClassic(group.record(), subscriptions().view());
    long bytes = next.members().stream().mapToLong(ClassicMember::sizeBytes).sum();
    return bytes <= ClassicRecord.BYTES_MAX ? next : null;
  }

  /** True if only classic members remain, and no partition is moving between them. */
  private boolean isReturning() {
    return members().stream()
        .allMatch(member ->
            member.isClassic()
                && member.held().values().stream().noneMatch(OwnedPartition::revoking));
  }

  private boolean isBehind(Member member) {
    return state(member).generation() < group.record().generation();
  }

  /** Classic members name topics, so a partition that this node does not know would be misread. */
  private void requireKnownTopics(Member member) {
    if (!knowsTopics(member)) {
      throw GroupProblem.unavailable("the topics of the group have just changed");
    }
  }

  private boolean knowsTopics(Member member) {
    return member.held().keySet().stream().allMatch(subscriptions()::knows);
  }

  private @Nullable Member find(String memberId, String instanceId) {
    return members().stream()
        .filter(member -> member.id().equals(memberId))
        .filter(member -> instanceId.isEmpty() || member.instanceId().equals(instanceId))
        .findFirst()
        .orElse(null);
  }

  private Code whyNot(String instanceId) {
    return group.withInstanceId(instanceId) == null ? Code.UNKNOWN_MEMBER : Code.REPLACED;
  }

  private List<Member> members() {
    return group.record().members();
  }

  private MemberSubscriptions subscriptions() {
    return coordinator.subscriptions(group.name());
  }

  private static ClassicMembership state(Member member) {
    return requireNonNull(member.classic());
  }
}

package dev.funes.broker.group.coordinator;

import static java.util.Objects.requireNonNull;

import dev.funes.broker.group.coordinator.GroupEvent.LeaveReason;
import dev.funes.cluster.PartitionId;
import dev.funes.group.GroupRecord;
import dev.funes.group.Member;
import dev.funes.group.OwnedPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles the heartbeats of one group's polling members. In the group's record they are members
 * like any other, and their epoch is its generation. Coordinator's thread only.
 */
final class PollingMembers {
  /** The longest time until a member learns of a revocation, unless its group has an interval. */
  static final int INTERVAL_MILLIS = 500;

  /** The interval of a member that waits for a partition to be released. */
  static final int WAITING_INTERVAL_MILLIS = 100;

  /** A member counts as connected for this long after a heartbeat, plus its group's interval. */
  private static final int CONNECTED_MILLIS = 10_000;

  private final LiveGroup group;
  private final CoordinatorSessions sessions;
  private final CoordinatorContext coordinator;
  private final Map<String, PollingMember> states = new HashMap<>();

  /** Null until a heartbeat needs it for the current record. */
  private @Nullable Index index;

  /** The members by id, and the ids of those that lack a partition of their target assignment. */
  private record Index(Map<String, Member> members, Set<String> waiting) {}

  PollingMembers(LiveGroup group, CoordinatorSessions sessions, CoordinatorContext coordinator) {
    this.group = group;
    this.sessions = sessions;
    this.coordinator = coordinator;
  }

  /** Throws a {@link GroupProblem}, or fails with one, if the sender is not a member. */
  CompletableFuture<HeartbeatResult> heartbeat(PollingHeartbeat heartbeat) {
    if (heartbeat.epoch() == PollingHeartbeat.JOIN) {
      return join(heartbeat);
    }
    Member member = member(heartbeat.memberId(), heartbeat.instanceId());
    if (heartbeat.epoch() > 0) {
      return renew(member, heartbeat);
    }
    if (heartbeat.epoch() == PollingHeartbeat.SUSPEND && !member.instanceId().isEmpty()) {
      sessions.renew(member.id());
      PollingMember state = states.computeIfAbsent(member.id(), _ -> new PollingMember(0, now()));
      state.suspend();
      release(member, state);
      return CompletableFuture.completedFuture(new HeartbeatResult.Left());
    }
    return store(
        new GroupEvent.Leave(member.id(), LeaveReason.ITSELF), _ -> new HeartbeatResult.Left());
  }

  private CompletableFuture<HeartbeatResult> join(PollingHeartbeat heartbeat) {
    String id =
        heartbeat.memberId().isEmpty()
            ? coordinator.newMemberId(heartbeat.settings().clientId())
            : heartbeat.memberId();
    if (group.operator().wasKicked(id)) {
      throw GroupProblem.kicked();
    }
    Member predecessor = group.withInstanceId(heartbeat.instanceId());
    if (predecessor != null
        && !predecessor.id().equals(id)
        && (isConnected(predecessor.id()) || sessions.connected().contains(predecessor.id()))) {
      return CompletableFuture.completedFuture(new HeartbeatResult.InstanceInUse());
    }
    Member joining =
        heartbeat
            .settings()
            .joining(id, heartbeat.instanceId())
            .member(id, coordinator.nowMillis());
    return store(
        new GroupEvent.Enter(joining),
        result -> {
          if (result instanceof EventResult.Full(int membersMax)) {
            throw GroupProblem.membersFull(group.name(), membersMax);
          }
          if (result instanceof EventResult.Joined(_, String formerId)) {
            sessions.end(formerId, GroupProblem.replaced());
          }
          Member member = member(id, heartbeat.instanceId());
          sessions.renew(id);
          PollingMember state = new PollingMember(group.record().generation(), now());
          states.put(id, state);
          return accept(member, state, heartbeat);
        });
  }

  private CompletableFuture<HeartbeatResult> renew(Member member, PollingHeartbeat heartbeat) {
    GroupRecord record = group.record();
    PollingMember known = states.get(member.id());
    PollingMember state =
        known != null
            ? known
            : PollingMember.inherited(member, record.paused(), heartbeat.epoch(), now());
    if (heartbeat.epoch() > record.generation() || state.isStale(member, heartbeat)) {
      return CompletableFuture.completedFuture(new HeartbeatResult.Fenced());
    }
    states.put(member.id(), state);
    sessions.renew(member.id());
    if (state.onHeartbeat(heartbeat.epoch(), heartbeat.owned(), now())) {
      release(member, state);
    }
    if (known == null && heartbeat.owned() == null && state.owesReport()) {
      // The member may have sent its report to the previous coordinator, and sends it only once.
      return CompletableFuture.completedFuture(new HeartbeatResult.OwnedPartitionsNeeded());
    }
    Member changed = heartbeat.settings().applyTo(member);
    if (changed.equals(member)) {
      return CompletableFuture.completedFuture(accept(member, state, heartbeat));
    }
    return store(
        new GroupEvent.Join(changed, true),
        _ -> accept(member(member.id(), member.instanceId()), state, heartbeat));
  }

  private HeartbeatResult accept(Member member, PollingMember state, PollingHeartbeat heartbeat) {
    GroupRecord record = group.record();
    boolean upToDate = heartbeat.epoch() == record.generation() && heartbeat.owned() == null;
    List<PartitionId> assignment =
        upToDate ? null : state.offer(member, record.paused(), record.generation());
    int fixedMillis = heartbeat.settings().intervalMillis();
    sessions.setIntervalMillis(member.id(), fixedMillis);
    int chosenMillis =
        index().waiting.contains(member.id()) ? WAITING_INTERVAL_MILLIS : INTERVAL_MILLIS;
    return new HeartbeatResult.Accepted(
        member.id(),
        record.generation(),
        fixedMillis > 0 ? fixedMillis : chosenMillis,
        !member.held().isEmpty(),
        assignment);
  }

  /** Called when the group has a new record or target assignment, before any event's callback. */
  void recordChanged() {
    index = null;
  }

  /** Releases the revoked partitions that their members never started on, or have dropped. */
  void releaseUnused() {
    if (!states.isEmpty()) {
      Map<String, Member> members = index().members;
      states.keySet().retainAll(members.keySet());
      states.forEach((id, state) -> release(requireNonNull(members.get(id)), state));
    }
  }

  private void release(Member member, PollingMember state) {
    Set<PartitionId> partitions = state.releasable(member);
    if (!partitions.isEmpty()) {
      sessions.restartRebalanceTimeout(member.id());
      group.submit(new GroupEvent.Release(member.id(), partitions), _ -> {}, _ -> {});
    }
  }

  List<String> connected() {
    return states.keySet().stream().filter(this::isConnected).toList();
  }

  private boolean isConnected(String memberId) {
    PollingMember state = states.get(memberId);
    return state != null
        && state.isRunningSince(now() - CONNECTED_MILLIS - sessions.intervalMillis(memberId));
  }

  /** Responds once the event is part of the stored record. */
  private CompletableFuture<HeartbeatResult> store(
      GroupEvent event, Function<EventResult, HeartbeatResult> respond) {
    return group.submit(event).thenApply(respond);
  }

  private Member member(String memberId, String instanceId) {
    Member member = index().members.get(memberId);
    if (member != null && !member.isClassic()) {
      return member;
    }
    if (group.operator().wasKicked(memberId)) {
      throw GroupProblem.kicked();
    }
    throw group.withInstanceId(instanceId) != null
        ? GroupProblem.replaced()
        : GroupProblem.unknownMember(group.name(), memberId);
  }

  private Index index() {
    if (index == null) {
      Map<String, Member> members = new HashMap<>();
      group.record().members().forEach(member -> members.put(member.id(), member));
      Set<String> waiting = new HashSet<>();
      group
          .target()
          .forEach((partition, id) -> {
            Member member = members.get(id);
            OwnedPartition held = member == null ? null : member.held().get(partition);
            if (held == null || held.revoking()) {
              waiting.add(id);
            }
          });
      index = new Index(members, waiting);
    }
    return index;
  }

  private long now() {
    return coordinator.elapsedMillis();
  }
}

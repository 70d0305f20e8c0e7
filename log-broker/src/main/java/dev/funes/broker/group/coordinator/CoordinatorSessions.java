package dev.funes.broker.group.coordinator;

import dev.funes.broker.group.coordinator.GroupEvent.LeaveReason;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.group.GroupRecord;
import dev.funes.group.Member;
import dev.funes.group.OwnedPartition;
import dev.funes.transaction.StagedOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the streams and timeouts of one group's members, and sends them their assignments. Only
 * the coordinator's thread uses it.
 */
final class CoordinatorSessions {
  /** Tolerates one lost heartbeat followed by a late one. */
  private static final int HEARTBEATS_PER_SESSION = 3;

  private static final int HEARTBEAT_MILLIS_MAX = 3_000;

  /** Receives the members whose session or rebalance timeout has expired. */
  interface TimeoutListener {
    void timedOut(String memberId, CoordinatorSession session, LeaveReason why, String message);
  }

  private final String group;
  private final GroupStore store;
  private final LongSupplier elapsedMillis;
  private final Supplier<MemberSubscriptions> subscriptions;
  private final Map<String, CoordinatorSession> byId = new HashMap<>();

  /** Gives the members of the previous coordinator one session timeout to reconnect. */
  CoordinatorSessions(
      String group,
      GroupRecord record,
      GroupStore store,
      LongSupplier elapsedMillis,
      Supplier<MemberSubscriptions> subscriptions) {
    this.group = group;
    this.store = store;
    this.elapsedMillis = elapsedMillis;
    this.subscriptions = subscriptions;
    record.members().forEach(member -> session(member.id()));
  }

  private CoordinatorSession session(String memberId) {
    return byId.computeIfAbsent(memberId, _ -> new CoordinatorSession(now()));
  }

  private long now() {
    return elapsedMillis.getAsLong();
  }

  /** Attaches a stream to the member, and ends its previous stream. */
  void joined(String memberId, int sessionTimeoutMillis, MemberSink sink) {
    CoordinatorSession session = session(memberId);
    MemberSink former = session.sink();
    if (former != null && !former.equals(sink)) {
      former.ended(GroupProblem.unavailable("the member has opened another stream"));
    }
    if (sink.isOpen()) {
      session.connect(sink, now());
      sink.joined(
          memberId, Math.min(HEARTBEAT_MILLIS_MAX, sessionTimeoutMillis / HEARTBEATS_PER_SESSION));
    } else {
      session.disconnect(now());
    }
  }

  /**
   * Renews and returns the session. Returns null if the sink is not the member's current stream.
   */
  @Nullable CoordinatorSession keepAlive(String memberId, MemberSink sink) {
    CoordinatorSession session = byId.get(memberId);
    if (session == null || !sink.equals(session.sink())) {
      return null;
    }
    session.keepAlive(now());
    return session;
  }

  /**
   * Restarts the rebalance timeout if the member releases a revoked partition. Returns false if the
   * sink is not its current stream.
   */
  boolean releases(
      GroupRecord record, String memberId, MemberSink sink, Set<PartitionId> partitions) {
    CoordinatorSession session = keepAlive(memberId, sink);
    if (session == null) {
      return false;
    }
    for (Member member : record.members()) {
      if (member.id().equals(memberId)
          && member.held().entrySet().stream()
              .anyMatch(each -> each.getValue().revoking() && partitions.contains(each.getKey()))) {
        session.revoking(false, now());
      }
    }
    return true;
  }

  /** Renews the session of a member without a stream. */
  void renew(String memberId) {
    session(memberId).keepAlive(now());
  }

  /** See {@link CoordinatorSession#intervalMillis}. */
  void setIntervalMillis(String memberId, int millis) {
    session(memberId).setIntervalMillis(millis);
  }

  int intervalMillis(String memberId) {
    CoordinatorSession session = byId.get(memberId);
    return session == null ? 0 : session.intervalMillis();
  }

  /** Called when a member without a stream has made progress towards its assignment. */
  void restartRebalanceTimeout(String memberId) {
    session(memberId).revoking(false, now());
  }

  void disconnected(MemberSink sink) {
    for (CoordinatorSession session : byId.values()) {
      if (sink.equals(session.sink())) {
        session.disconnect(now());
      }
    }
  }

  Set<String> connected() {
    Set<String> connected = new HashSet<>();
    byId.forEach((id, session) -> {
      if (session.isConnected()) {
        connected.add(id);
      }
    });
    return connected;
  }

  boolean isAnyAssignmentUnsent() {
    return byId.values().stream().anyMatch(CoordinatorSession::isAssignmentUnsent);
  }

  /** Reports the members whose session or rebalance timeout has expired. */
  void tick(GroupRecord record, TimeoutListener due) {
    long now = now();
    for (Member member : record.members()) {
      CoordinatorSession session = session(member.id());
      if (session.isLeaving()) {
        continue;
      }
      if (session.isExpired(now, member.sessionTimeoutMillis())) {
        String message =
            "the session timed out: no heartbeat from the member for %d ms"
                .formatted(member.sessionTimeoutMillis());
        due.timedOut(member.id(), session, LeaveReason.SESSION_ENDED, message);
      } else if (session.isLateToRelease(now, member.rebalanceTimeoutMillis())) {
        String message =
            "the member did not release its partitions within %d ms"
                .formatted(member.rebalanceTimeoutMillis());
        due.timedOut(member.id(), session, LeaveReason.RELEASE_TIMED_OUT, message);
      }
    }
  }

  /** Removes the member's session and ends its stream. */
  void end(String memberId, GroupProblem problem) {
    CoordinatorSession session = byId.remove(memberId);
    MemberSink sink = session == null ? null : session.sink();
    if (sink != null) {
      sink.ended(problem);
    }
  }

  void endAll(GroupProblem problem) {
    List.copyOf(byId.keySet()).forEach(id -> end(id, problem));
  }

  /** Sends each connected member its assignment if that has changed. */
  void notifyMembers(GroupRecord before, GroupRecord record) {
    Map<String, Member> former = new HashMap<>();
    before.members().forEach(member -> former.put(member.id(), member));
    Set<String> ids = new HashSet<>();
    record.members().forEach(member -> ids.add(member.id()));
    byId.keySet().retainAll(ids);
    List<StagedOffset> staged = store.staged(group);
    for (Member member : record.members()) {
      CoordinatorSession session = session(member.id());
      session.revoking(member.isReconciling(), now());
      Member was = former.get(member.id());
      if (was == null || !was.held().equals(member.held()) || before.paused() != record.paused()) {
        session.markAssignmentUnsent();
      }
      sendIfDue(record, member, staged);
    }
  }

  /** Sends the partitions that were withheld and whose transactions have ended since. */
  void sendWithheld(GroupRecord record) {
    if (byId.values().stream().anyMatch(each -> each.isConnected() && !each.withheld().isEmpty())) {
      List<StagedOffset> staged = store.staged(group);
      record.members().forEach(member -> sendIfDue(record, member, staged));
    }
  }

  private void sendIfDue(GroupRecord record, Member member, List<StagedOffset> staged) {
    CoordinatorSession session = session(member.id());
    MemberSink sink = session.sink();
    if (sink == null || !knowsTopics(member)) {
      return;
    }
    Set<PartitionId> withheld = withheld(member, staged);
    if (session.isAssignmentUnsent() || !withheld.equals(session.withheld())) {
      session.assignmentSent(withheld);
      sink.assigned(assigned(record, member, withheld));
    }
  }

  /**
   * The member's partitions whose previous owner has offsets in an open transaction. The member
   * would process those records again if it started from the committed offset now.
   */
  private static Set<PartitionId> withheld(Member member, List<StagedOffset> staged) {
    Set<PartitionId> withheld = new HashSet<>();
    for (StagedOffset each : staged) {
      OwnedPartition held = member.held().get(each.partition());
      if (held != null
          && !held.revoking()
          && each.precedesGrant(member.id(), held.grantedGeneration())) {
        withheld.add(each.partition());
      }
    }
    return withheld;
  }

  /**
   * Returns false if this node's metadata lags behind the assignment, which is then sent with a
   * later view.
   */
  private boolean knowsTopics(Member member) {
    return member.held().keySet().stream()
        .allMatch(partition -> subscriptions.get().knows(partition));
  }

  private FullAssignment assigned(GroupRecord record, Member member, Set<PartitionId> withheld) {
    List<FullAssignment.Granted> granted = new ArrayList<>();
    List<FullAssignment.Revoked> revoked = new ArrayList<>();
    member
        .held()
        .forEach((partition, held) -> {
          Topic topic = subscriptions.get().view().topic(partition.topicId());
          if (topic == null) {
            throw new IllegalStateException("expected topic " + partition.topicId());
          }
          if (held.revoking()) {
            revoked.add(new FullAssignment.Revoked(topic.name(), partition.partition()));
          } else if (!withheld.contains(partition)) {
            granted.add(
                new FullAssignment.Granted(
                    topic.name(),
                    partition.topicId(),
                    partition.partition(),
                    held.grantedGeneration(),
                    store.offset(group, partition)));
          }
        });
    return new FullAssignment(record.generation(), granted, revoked, record.paused());
  }
}

package dev.funes.broker.group.classic;

import dev.funes.broker.ClassicGroupApi.Identity;
import dev.funes.broker.ClassicGroupApi.Join;
import dev.funes.broker.ClassicGroupApi.Joined;
import dev.funes.broker.ClassicGroupApi.Status;
import dev.funes.broker.ClassicGroupApi.Sync;
import dev.funes.broker.ClassicGroupApi.Synced;
import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicRecord;
import dev.funes.group.ClassicRecord.Phase;
import dev.funes.group.OpaqueBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The state machine of one classic group. It does no I/O and completes no future: responses and the
 * need to store the record go to the {@link PendingResponses}. Not thread-safe.
 */
final class ClassicGroup {
  private final PendingResponses outbox;
  private final GroupClock clock;
  private final ClassicMembers members = new ClassicMembers();
  private final ClassicRebalance rebalance;
  private final ClassicJoins joins;

  /** Continues from a record. Every session and the current phase start again. */
  ClassicGroup(
      ClassicRecord record, ClassicLimits limits, PendingResponses outbox, GroupClock clock) {
    this.outbox = outbox;
    this.clock = clock;
    this.rebalance =
        new ClassicRebalance(record, members, outbox, clock, limits.initialDelayMillis());
    this.joins = new ClassicJoins(members, rebalance, outbox, clock, limits.membersMax());
    for (ClassicMember stored : record.members()) {
      LiveMember member = new LiveMember(stored, outbox, clock);
      member.admit(record.phase() == Phase.COMPLETING);
      members.add(member);
    }
  }

  /** The state to store. */
  ClassicRecord record(long version) {
    return rebalance.record(
        version, members.matching(LiveMember::isAdmitted).stream().map(LiveMember::value).toList());
  }

  /** The state including the members that are joining for the first time. */
  ClassicRecord describe(long version) {
    return rebalance.record(version, members.values());
  }

  /** True if the record holds the group's entire state, and no timeout is running. */
  boolean isIdle() {
    return members.isEmpty() && !joins.expectsMembers();
  }

  boolean hasMembers() {
    return !members.isEmpty();
  }

  void join(Join join, String host, CompletableFuture<Joined> request) {
    joins.join(join, host, request);
    advance();
  }

  void sync(Sync sync, CompletableFuture<Synced> request) {
    LiveMember member = members.find(sync.member());
    if (member == null) {
      outbox.add(request, Synced.rejected(members.whyNot(sync.member())));
      return;
    }
    Status status = heartbeat(member, sync.generation());
    if (status == Status.OK
        && !(matches(sync.protocolType(), rebalance.protocolType())
            && matches(sync.protocol(), rebalance.protocol()))) {
      status = Status.INCONSISTENT_PROTOCOL;
    }
    if (status != Status.OK) {
      outbox.add(request, Synced.rejected(status));
      return;
    }
    member.awaitSync(request);
    if (rebalance.phase() == Phase.STABLE) {
      member.respond(rebalance.synced(member));
    } else if (member.id().equals(rebalance.leaderId())) {
      assign(member, sync);
    }
  }

  private static boolean matches(String claimed, String actual) {
    return claimed.isEmpty() || claimed.equals(actual);
  }

  private void assign(LiveMember leader, Sync sync) {
    long bytes = members.sizeBytes();
    for (LiveMember member : members.all()) {
      bytes += sync.assignments().getOrDefault(member.id(), OpaqueBytes.EMPTY).size();
    }
    if (bytes > ClassicLimits.GROUP_BYTES_MAX) {
      leader.respond(Synced.rejected(Status.GROUP_FULL));
      rebalance.prepare();
    } else {
      rebalance.assign(sync.assignments());
    }
  }

  Status heartbeat(Identity identity, int generation) {
    LiveMember member = members.find(identity);
    return member == null ? members.whyNot(identity) : heartbeat(member, generation);
  }

  private Status heartbeat(LiveMember member, int generation) {
    if (generation != rebalance.generation()) {
      return Status.OTHER_GENERATION;
    }
    member.heard();
    return rebalance.phase() == Phase.PREPARING ? Status.REBALANCING : Status.OK;
  }

  List<Status> leave(List<Identity> leaving) {
    List<Status> results = new ArrayList<>();
    for (Identity identity : leaving) {
      LiveMember member =
          identity.memberId().isEmpty()
              ? members.withInstanceId(identity.instanceId())
              : members.find(identity);
      if (member != null) {
        rebalance.remove(member);
      }
      results.add(
          member != null || joins.withdraw(identity.memberId())
              ? Status.OK
              : members.whyNot(identity));
    }
    advance();
    return results;
  }

  /** Removes a member by its id or instance id. Returns false if there is none. */
  boolean kick(String name) {
    Identity identity =
        members.withId(name) == null ? new Identity("", name) : new Identity(name, "");
    return leave(List.of(identity)).getFirst() == Status.OK;
  }

  /** Applies the timeouts. */
  void tick() {
    long now = clock.elapsedMillis();
    joins.expireIds();
    members.matching(member -> member.isExpired(now)).forEach(rebalance::remove);
    advance();
  }

  /**
   * Moves every waiting request to the pending responses. The group must not be used afterwards.
   */
  void abandon() {
    members.all().forEach(member -> member.rejectWaiting(Status.REBALANCING));
  }

  private void advance() {
    rebalance.advance(joins.expectsMembers());
  }
}

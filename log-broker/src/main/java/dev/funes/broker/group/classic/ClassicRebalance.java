package dev.funes.broker.group.classic;

import dev.funes.broker.ClassicGroupApi.Joined;
import dev.funes.broker.ClassicGroupApi.Status;
import dev.funes.broker.ClassicGroupApi.Synced;
import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicRecord;
import dev.funes.group.ClassicRecord.Phase;
import dev.funes.group.OpaqueBytes;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The generations of a classic group: its phase, the phase's deadline and the transitions. */
final class ClassicRebalance {
  private final ClassicMembers members;
  private final PendingResponses outbox;
  private final GroupClock clock;
  private final long initialDelayMillis;

  private Phase phase;
  private int generation;
  private String protocolType;
  private String protocol;
  private String leaderId;
  private long emptySinceMillis;

  /** When the join phase or the sync phase began. */
  private long startedMillis;

  /** The join phase of a group that was empty does not end before this time. */
  private long delayedUntilMillis;

  ClassicRebalance(
      ClassicRecord record,
      ClassicMembers members,
      PendingResponses outbox,
      GroupClock clock,
      long initialDelayMillis) {
    this.members = members;
    this.outbox = outbox;
    this.clock = clock;
    this.initialDelayMillis = initialDelayMillis;
    this.phase = record.phase();
    this.generation = record.generation();
    this.protocolType = record.protocolType();
    this.protocol = record.protocol();
    this.leaderId = record.leaderId();
    this.emptySinceMillis = record.emptySinceMillis();
    this.startedMillis = clock.elapsedMillis();
  }

  Phase phase() {
    return phase;
  }

  int generation() {
    return generation;
  }

  String protocolType() {
    return protocolType;
  }

  void protocolType(String type) {
    protocolType = type;
  }

  String protocol() {
    return protocol;
  }

  String leaderId() {
    return leaderId;
  }

  void leaderId(String id) {
    leaderId = id;
  }

  ClassicRecord record(long version, List<ClassicMember> included) {
    return included.isEmpty()
        ? new ClassicRecord(
            version,
            generation,
            Phase.EMPTY,
            protocolType,
            "",
            "",
            emptySinceMillis == 0 ? clock.nowMillis() : emptySinceMillis,
            included)
        : new ClassicRecord(
            version, generation, phase, protocolType, protocol, leaderId, 0, included);
  }

  /** Starts the join phase, unless it is running. */
  void prepare() {
    if (phase == Phase.PREPARING) {
      return;
    }
    startedMillis = clock.elapsedMillis();
    if (phase == Phase.EMPTY) {
      delayedUntilMillis = startedMillis + initialDelayMillis;
    } else {
      outbox.recordChanged();
    }
    phase = Phase.PREPARING;
    members.all().forEach(member -> member.respond(Synced.rejected(Status.REBALANCING)));
  }

  /** Restarts the initial delay, if it is running, because more members may follow a new one. */
  void extendDelay() {
    long now = clock.elapsedMillis();
    if (now < delayedUntilMillis) {
      delayedUntilMillis = now + initialDelayMillis;
    }
  }

  void remove(LiveMember member) {
    member.rejectWaiting(Status.UNKNOWN_MEMBER);
    members.remove(member);
    if (member.isAdmitted()) {
      outbox.recordChanged();
    }
    prepare();
  }

  /**
   * Ends the join phase if it is due, and removes members that have missed a phase's deadline.
   *
   * @param expectsMembers a new member has its id and is about to join
   */
  void advance(boolean expectsMembers) {
    long now = clock.elapsedMillis();
    boolean late = now - startedMillis >= members.rebalanceTimeoutMillis();
    if (phase != Phase.PREPARING) {
      if (late) {
        members.matching(LiveMember::owesSync).forEach(this::remove);
      }
    } else if (late) {
      // A static member stays until its session expires, since it may be restarting.
      members
          .matching(member -> !member.isJoining() && !member.value().isStatic())
          .forEach(this::remove);
      completeJoin();
    } else if (!expectsMembers
        && now >= delayedUntilMillis
        && members.all().stream().allMatch(LiveMember::isJoining)) {
      completeJoin();
    }
    if (phase == Phase.PREPARING && members.isEmpty()) {
      completeJoin();
    }
  }

  private void completeJoin() {
    if (members.isEmpty()) {
      nextGeneration(Phase.EMPTY, "", "");
      emptySinceMillis = clock.nowMillis();
      return;
    }
    List<LiveMember> joining = members.matching(LiveMember::isJoining);
    if (joining.isEmpty()) {
      startedMillis = clock.elapsedMillis(); // Only static members remain, and none can lead yet.
      return;
    }
    boolean leaderStays = joining.stream().anyMatch(member -> member.id().equals(leaderId));
    nextGeneration(
        Phase.COMPLETING,
        members.selectProtocol(),
        leaderStays ? leaderId : joining.getFirst().id());
    emptySinceMillis = 0;
    for (LiveMember member : members.all()) {
      member.assign(OpaqueBytes.EMPTY);
      member.admit(true);
    }
    joining.forEach(member -> member.respond(joined(member, false)));
  }

  private void nextGeneration(Phase next, String selected, String leader) {
    generation = generation == Integer.MAX_VALUE ? 1 : generation + 1;
    phase = next;
    protocol = selected;
    leaderId = leader;
    startedMillis = clock.elapsedMillis();
    delayedUntilMillis = 0;
    outbox.recordChanged();
  }

  /** Ends the sync phase. A member that the leader left out gets an empty assignment. */
  void assign(Map<String, OpaqueBytes> assignments) {
    phase = Phase.STABLE;
    outbox.recordChanged();
    for (LiveMember member : members.all()) {
      member.assign(assignments.getOrDefault(member.id(), OpaqueBytes.EMPTY));
      member.respond(synced(member));
    }
  }

  Joined joined(LiveMember member, boolean skipAssignment) {
    boolean leads = member.id().equals(leaderId);
    return new Joined(
        Status.OK,
        member.id(),
        generation,
        protocolType,
        protocol,
        leaderId,
        leads ? members.values() : List.of(),
        leads && skipAssignment);
  }

  Synced synced(LiveMember member) {
    return new Synced(Status.OK, protocolType, protocol, member.value().assignment(), Set.of());
  }
}

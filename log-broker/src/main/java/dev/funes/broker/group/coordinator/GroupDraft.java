package dev.funes.broker.group.coordinator;

import dev.funes.broker.group.coordinator.EventResult.Done;
import dev.funes.broker.group.coordinator.EventResult.Full;
import dev.funes.broker.group.coordinator.EventResult.Incompatible;
import dev.funes.broker.group.coordinator.EventResult.Joined;
import dev.funes.broker.group.coordinator.EventResult.Kicked;
import dev.funes.broker.group.coordinator.EventResult.Replaced;
import dev.funes.broker.group.coordinator.EventResult.Resetting;
import dev.funes.broker.group.coordinator.EventResult.UnknownMember;
import dev.funes.cluster.PartitionId;
import dev.funes.group.ClassicMembership;
import dev.funes.group.GroupRecord;
import dev.funes.group.Member;
import dev.funes.group.OwnedPartition;
import dev.funes.group.PendingReset;
import dev.funes.replication.command.OffsetUpdate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A mutable copy of a group's record, to which the events of one step are applied. */
final class GroupDraft {
  private final GroupRecord before;
  private final int membersMax;
  private final long nowMillis;
  private final Map<PartitionId, String> sticky;
  private final Set<String> classicJoiners = new HashSet<>();

  /** In the order in which they joined. */
  private List<Member> members;

  private boolean paused;
  private boolean entered;
  private @Nullable PendingReset reset;

  /**
   * @param sticky the target assignment of the previous step
   */
  GroupDraft(GroupRecord before, Map<PartitionId, String> sticky, int membersMax, long nowMillis) {
    this.before = before;
    this.membersMax = membersMax;
    this.nowMillis = nowMillis;
    this.sticky = new HashMap<>(sticky);
    this.members = new ArrayList<>(before.members());
    this.paused = before.paused();
    this.reset = before.reset();
  }

  EventResult apply(GroupEvent event) {
    return switch (event) {
      case GroupEvent.Join(Member member, boolean returning) ->
          returning ? rejoin(member) : join(member);
      case GroupEvent.Enter(Member member) -> enter(member);
      case GroupEvent.ClassicJoin join -> joinClassic(join);
      case GroupEvent.Leave(String memberId, _) -> remove(index(memberId));
      case GroupEvent.Release release -> release(release);
      case GroupEvent.Kick(String id) -> kick(id);
      case GroupEvent.Pause(boolean pause) when pause && hasClassicMembers() -> new Incompatible();
      case GroupEvent.Pause(boolean pause) -> {
        paused = pause;
        yield new Done();
      }
      case GroupEvent.Reset(OffsetUpdate update) ->
          hasClassicMembers() ? new Incompatible() : reset(update);
      case GroupEvent.Refresh() -> new Done();
    };
  }

  private EventResult join(Member member) {
    int former = indexOfInstance(member.instanceId());
    if (former >= 0) {
      Member replaced = members.get(former);
      members.set(former, member.withHeld(replaced.held()));
      sticky.replaceAll((_, id) -> id.equals(replaced.id()) ? member.id() : id);
      return new Joined(member.id(), replaced.id());
    }
    if (members.size() >= membersMax) {
      return new Full(membersMax);
    }
    members.add(member);
    return new Joined(member.id(), "");
  }

  private EventResult enter(Member member) {
    EventResult result = index(member.id()) < 0 ? join(member) : rejoin(member);
    entered |= result instanceof Joined;
    return result;
  }

  private EventResult joinClassic(GroupEvent.ClassicJoin join) {
    Member member = join.member();
    int index = index(member.id());
    int instance = indexOfInstance(member.instanceId());
    if (index < 0 ? join.mustExist() : !members.get(index).isClassic()) {
      return instance >= 0 ? new Replaced() : new UnknownMember();
    }
    int replaced = index >= 0 ? index : instance;
    List<Member> after = new ArrayList<>(members);
    Set<PartitionId> dropped =
        new HashSet<>(replaced < 0 ? Set.of() : after.remove(replaced).held().keySet());
    dropped.removeAll(join.owned());
    after.add(member);
    // Without a common protocol, the group could not become classic again.
    if (paused || RecordConversion.commonProtocols(after).isEmpty()) {
      return new Incompatible();
    }
    EventResult result = index < 0 ? enter(member) : rejoin(member);
    if (result instanceof Joined) {
      classicJoiners.add(member.id());
      release(new GroupEvent.Release(member.id(), dropped));
    }
    return result;
  }

  private boolean hasClassicMembers() {
    return members.stream().anyMatch(Member::isClassic);
  }

  private EventResult rejoin(Member member) {
    int index = index(member.id());
    if (index < 0) {
      return indexOfInstance(member.instanceId()) >= 0 ? new Replaced() : new UnknownMember();
    }
    Member known = members.get(index);
    Member next =
        new Member(
            known.id(),
            known.instanceId(),
            member.clientId(),
            member.host(),
            member.zone(),
            member.topics(),
            member.topicPattern(),
            member.assignor(),
            member.sessionTimeoutMillis(),
            member.rebalanceTimeoutMillis(),
            known.joinedMillis(),
            known.held(),
            member.classic());
    if (!next.equals(known)) {
      members.set(index, next);
    }
    return new Joined(known.id(), "");
  }

  private EventResult release(GroupEvent.Release release) {
    int index = index(release.memberId());
    if (index < 0) {
      return new UnknownMember();
    }
    Member member = members.get(index);
    SortedMap<PartitionId, OwnedPartition> held = new TreeMap<>(member.held());
    // A release may be a duplicate, so a partition that was granted again stays assigned.
    if (held.entrySet()
        .removeIf(
            each -> each.getValue().revoking() && release.partitions().contains(each.getKey()))) {
      members.set(index, member.withHeld(held));
    }
    return new Done();
  }

  private EventResult kick(String memberOrInstanceId) {
    int index = index(memberOrInstanceId);
    if (index < 0) {
      index = indexOfInstance(memberOrInstanceId);
    }
    if (index < 0) {
      return new UnknownMember();
    }
    Member kicked = members.remove(index);
    return new Kicked(kicked.id(), kicked.sessionTimeoutMillis());
  }

  private EventResult reset(OffsetUpdate update) {
    if (reset != null) {
      return new Resetting();
    }
    reset = new PendingReset(update.cause(), update.undoneId(), nowMillis, update.targets());
    return new Done();
  }

  private EventResult remove(int index) {
    if (index < 0) {
      return new UnknownMember();
    }
    members.remove(index);
    return new Done();
  }

  private int index(String memberId) {
    for (int i = 0; i < members.size(); i++) {
      if (members.get(i).id().equals(memberId)) {
        return i;
      }
    }
    return -1;
  }

  private int indexOfInstance(String instanceId) {
    for (int i = 0; !instanceId.isEmpty() && i < members.size(); i++) {
      if (members.get(i).instanceId().equals(instanceId)) {
        return i;
      }
    }
    return -1;
  }

  List<Member> members() {
    return members;
  }

  void replaceMembers(List<Member> settled) {
    members = settled;
  }

  Map<PartitionId, String> sticky() {
    return sticky;
  }

  @Nullable PendingReset pendingReset() {
    return reset;
  }

  void resetDone() {
    reset = null;
  }

  /** Returns the generation that a change of the assignment would start. */
  long nextGeneration() {
    return before.generation() + 1;
  }

  /** Returns the new record, or the previous one if nothing has changed. */
  GroupRecord next(boolean storesOffsets) {
    Map<String, SortedMap<PartitionId, OwnedPartition>> held = held(members);
    // The generation is also the epoch of polling members, whose assignment a pause withdraws.
    boolean moved = entered || paused != before.paused() || !held.equals(held(before.members()));
    long emptySince =
        !members.isEmpty() ? 0 : before.members().isEmpty() ? before.emptySinceMillis() : nowMillis;
    long generation = moved ? nextGeneration() : before.generation();
    List<Member> admitted = members.stream().map(member -> admit(member, generation)).toList();
    GroupRecord next = before.next(generation, paused, emptySince, admitted, reset);
    boolean same =
        !storesOffsets
            && next.members().equals(before.members())
            && !moved
            && java.util.Objects.equals(next.reset(), before.reset());
    return same ? before : next;
  }

  private Member admit(Member member, long generation) {
    ClassicMembership classic = member.classic();
    return classic != null && classicJoiners.contains(member.id())
        ? member.withClassic(
            new ClassicMembership(Math.toIntExact(generation), false, classic.protocols()))
        : member;
  }

  private static Map<String, SortedMap<PartitionId, OwnedPartition>> held(List<Member> members) {
    Map<String, SortedMap<PartitionId, OwnedPartition>> held = new LinkedHashMap<>();
    for (Member member : members) {
      if (!member.held().isEmpty()) {
        held.put(member.id(), member.held());
      }
    }
    return held;
  }
}

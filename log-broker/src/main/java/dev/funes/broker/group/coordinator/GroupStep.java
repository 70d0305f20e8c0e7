package dev.funes.broker.group.coordinator;

import dev.funes.cluster.PartitionId;
import dev.funes.group.Assignor;
import dev.funes.group.GroupRecord;
import dev.funes.group.Member;
import dev.funes.group.OffsetTarget;
import dev.funes.group.OwnedPartition;
import dev.funes.group.PendingReset;
import dev.funes.replication.command.OffsetUpdate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One transition of a consumer group, computed as a pure function of its record and a batch of
 * events.
 *
 * <p>A partition has at most one owner, and moves in two phases. It is first marked as revoking.
 * Once its owner has released it or left, it is granted to its target owner. A revocation is never
 * withdrawn, and partitions that need not move are unaffected.
 *
 * @param next the previous record if nothing has changed
 * @param offsets the update to commit together with the record, or null
 * @param target the target assignment, which is an input to the next step
 * @param results one for each event, in order
 */
record GroupStep(
    GroupRecord next,
    @Nullable OffsetUpdate offsets,
    Map<PartitionId, String> target,
    List<EventResult> results) {

  // Written out because javac drops @Nullable from the implicit constructor.
  GroupStep(
      GroupRecord next,
      @Nullable OffsetUpdate offsets,
      Map<PartitionId, String> target,
      List<EventResult> results) {
    this.next = next;
    this.offsets = offsets;
    this.target = Map.copyOf(target);
    this.results = List.copyOf(results);
  }

  static GroupStep of(
      GroupRecord before,
      List<GroupEvent> events,
      MemberSubscriptions subscriptions,
      Map<PartitionId, String> sticky,
      int membersMax,
      long nowMillis) {
    GroupDraft draft = new GroupDraft(before, sticky, membersMax, nowMillis);
    List<EventResult> results = new ArrayList<>();
    events.forEach(event -> results.add(draft.apply(event)));

    Holdings holdings = new Holdings(draft.members());
    holdings.removeIf(partition -> !subscriptions.mayExist(partition.topicId()));
    Set<PartitionId> resetting = resetting(draft.pendingReset());
    Map<PartitionId, String> target = target(draft, holdings, subscriptions, resetting);
    holdings.revokeIf((member, partition) ->
        resetting.contains(partition)
            || (subscriptions.knows(partition) && !member.id().equals(target.get(partition))));
    PendingReset reset = draft.pendingReset();
    OffsetUpdate offsets = null;
    Set<PartitionId> unassigned = resetting; // These stay unassigned.
    if (reset != null && resetting.stream().noneMatch(holdings::isHeld)) {
      offsets = new OffsetUpdate(reset.cause(), reset.undoneId(), reset.targets());
      draft.resetDone();
      unassigned = Set.of();
    }
    for (Map.Entry<PartitionId, String> desired : target.entrySet()) {
      if (!holdings.isHeld(desired.getKey()) && !unassigned.contains(desired.getKey())) {
        holdings.grant(desired.getKey(), desired.getValue(), draft.nextGeneration());
      }
    }
    draft.replaceMembers(holdings.members());
    return new GroupStep(draft.next(offsets != null), offsets, target, results);
  }

  private static Set<PartitionId> resetting(@Nullable PendingReset reset) {
    Set<PartitionId> partitions = new HashSet<>();
    if (reset != null) {
      for (OffsetTarget each : reset.targets()) {
        partitions.add(new PartitionId(each.topicId(), each.partition()));
      }
    }
    return partitions;
  }

  private static Map<PartitionId, String> target(
      GroupDraft draft,
      Holdings holdings,
      MemberSubscriptions subscriptions,
      Set<PartitionId> resetting) {
    List<Member> members = draft.members();
    if (members.isEmpty()) {
      return Map.of();
    }
    // A partition sticks to its owner. One that is being revoked sticks to its target from the
    // previous step; without a target, a reset returns it to its owner.
    Map<PartitionId, String> sticky = new HashMap<>(draft.sticky());
    for (Member member : members) {
      holdings
          .of(member)
          .forEach((partition, held) -> {
            if (!held.revoking()) {
              sticky.put(partition, member.id());
            } else if (resetting.contains(partition)) {
              sticky.putIfAbsent(partition, member.id());
            }
          });
    }
    List<AssignorMember> subscribers = new ArrayList<>(members.size());
    for (Member member : members) {
      subscribers.add(
          new AssignorMember(member.id(), member.zone(), subscriptions.topicIds(member)));
    }
    Assignor assignor = Assignor.chosenBy(members);
    return new AssignorInput(
            subscribers, subscriptions.topics(members), sticky, subscriptions::zones)
        .assign(assignor);
  }

  /** The partitions of each member, as the step modifies them. */
  private static final class Holdings {
    private interface Test {
      boolean test(Member member, PartitionId partition);
    }

    private final List<Member> members;
    private final Map<String, SortedMap<PartitionId, OwnedPartition>> changed = new HashMap<>();
    private final Map<String, Member> byId = new HashMap<>();
    private final Set<PartitionId> held = new HashSet<>();

    Holdings(List<Member> members) {
      this.members = members;
      for (Member member : members) {
        byId.put(member.id(), member);
        held.addAll(member.held().keySet());
      }
    }

    SortedMap<PartitionId, OwnedPartition> of(Member member) {
      SortedMap<PartitionId, OwnedPartition> own = changed.get(member.id());
      return own == null ? member.held() : own;
    }

    boolean isHeld(PartitionId partition) {
      return held.contains(partition);
    }

    void removeIf(java.util.function.Predicate<PartitionId> isGone) {
      for (Member member : members) {
        for (PartitionId partition : member.held().keySet()) {
          if (isGone.test(partition)) {
            change(member).remove(partition);
            held.remove(partition);
          }
        }
      }
    }

    void revokeIf(Test test) {
      for (Member member : members) {
        for (Map.Entry<PartitionId, OwnedPartition> each : List.copyOf(of(member).entrySet())) {
          if (!each.getValue().revoking() && test.test(member, each.getKey())) {
            OwnedPartition granted = each.getValue();
            change(member)
                .put(each.getKey(), new OwnedPartition(granted.grantedGeneration(), true));
          }
        }
      }
    }

    void grant(PartitionId partition, String memberId, long generation) {
      Member member = byId.get(memberId);
      if (member == null) {
        throw new IllegalStateException("expected a member, was " + memberId);
      }
      change(member).put(partition, new OwnedPartition(generation, false));
      held.add(partition);
    }

    private SortedMap<PartitionId, OwnedPartition> change(Member member) {
      return changed.computeIfAbsent(member.id(), _ -> new TreeMap<>(member.held()));
    }

    List<Member> members() {
      List<Member> settled = new ArrayList<>(members.size());
      for (Member member : members) {
        SortedMap<PartitionId, OwnedPartition> own = changed.get(member.id());
        settled.add(own == null ? member : member.withHeld(own));
      }
      return settled;
    }
  }
}

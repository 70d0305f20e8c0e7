package dev.funes.broker.group.coordinator;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Balances partitions across members while moving as few as possible.
 *
 * <p>Members keep their partitions, and unowned ones go to the least loaded subscribers. Partitions
 * then move from a member to one that has at least two fewer, directly or, if their subscriptions
 * differ, along a path of other members. When no such path remains, the assignment is optimally
 * balanced: members with equal subscriptions differ by at most one partition.
 */
final class StickyAssignment {
  /** A member and the partitions assigned to it so far. */
  private static final class Owner {
    final AssignorMember member;
    final Map<Long, TreeSet<PartitionId>> byTopic = new HashMap<>();
    int load;
    boolean settled; // No partition can move from this member or from any that it can reach.
    @Nullable Owner from; // The predecessor in the current path search.
    int visitedIn;

    Owner(AssignorMember member) {
      this.member = member;
    }

    void take(PartitionId partition) {
      byTopic.computeIfAbsent(partition.topicId(), _ -> new TreeSet<>()).add(partition);
      load++;
    }

    void give(PartitionId partition) {
      TreeSet<PartitionId> ofTopic = byTopic.get(partition.topicId());
      if (ofTopic == null || !ofTopic.remove(partition)) {
        throw new IllegalStateException("expected " + member + " to own " + partition);
      }
      if (ofTopic.isEmpty()) {
        byTopic.remove(partition.topicId());
      }
      load--;
    }
  }

  private final AssignorInput input;
  private final BiPredicate<String, PartitionId> isNear;
  private final List<Owner> owners = new ArrayList<>();
  private final Map<Long, List<Owner>> subscribers = new HashMap<>();
  private int searches;

  private StickyAssignment(AssignorInput input, BiPredicate<String, PartitionId> isNear) {
    this.input = input;
    this.isNear = isNear;
    for (AssignorMember member : input.members()) {
      Owner owner = new Owner(member);
      owners.add(owner);
      for (Long topicId : member.topicIds()) {
        subscribers.computeIfAbsent(topicId, _ -> new ArrayList<>()).add(owner);
      }
    }
  }

  /**
   * Returns the target owner of each partition.
   *
   * @param isNear tests whether a zone has a replica of a partition. Members in such a zone are
   *     preferred where the balance allows it
   */
  static Map<PartitionId, String> of(AssignorInput input, BiPredicate<String, PartitionId> isNear) {
    StickyAssignment assignment = new StickyAssignment(input, isNear);
    assignment.place(assignment.keep());
    assignment.balance();
    return assignment.target();
  }

  /** Leaves partitions with their previous owners, and returns the unowned ones. */
  private List<PartitionId> keep() {
    Map<String, Owner> byId = new HashMap<>();
    owners.forEach(owner -> byId.put(owner.member.memberId(), owner));
    List<PartitionId> unowned = new ArrayList<>();
    for (Topic topic : input.topics()) {
      for (int number = 0; number < topic.partitionCount(); number++) {
        PartitionId partition = topic.partition(number);
        Owner owner = byId.get(input.sticky().getOrDefault(partition, ""));
        if (owner != null && owner.member.topicIds().contains(topic.topicId())) {
          owner.take(partition);
        } else if (subscribers.containsKey(topic.topicId())) {
          unowned.add(partition);
        }
      }
    }
    return unowned;
  }

  private void place(List<PartitionId> unowned) {
    // Partitions with the fewest subscribers come first.
    unowned.sort(
        Comparator.<PartitionId>comparingInt(each -> subscribersOf(each).size())
            .thenComparing(Comparator.naturalOrder()));
    int all = unowned.size() + owners.stream().mapToInt(owner -> owner.load).sum();
    int fair = owners.isEmpty() ? 0 : (all + owners.size() - 1) / owners.size();
    List<PartitionId> far = new ArrayList<>();
    for (PartitionId partition : unowned) {
      Owner near = leastLoaded(partition, true);
      if (near != null && near.load < fair) {
        near.take(partition);
      } else {
        far.add(partition);
      }
    }
    for (PartitionId partition : far) {
      Owner least = leastLoaded(partition, false);
      if (least != null) {
        least.take(partition);
      }
    }
  }

  private @Nullable Owner leastLoaded(PartitionId partition, boolean nearOnly) {
    Owner least = null;
    for (Owner subscriber : subscribersOf(partition)) {
      if ((least == null || subscriber.load < least.load)
          && (!nearOnly || isNear.test(subscriber.member.zone(), partition))) {
        least = subscriber;
      }
    }
    return least;
  }

  private List<Owner> subscribersOf(PartitionId partition) {
    return subscribers.getOrDefault(partition.topicId(), List.of());
  }

  private void balance() {
    for (Owner most = mostLoaded(); most != null; most = mostLoaded()) {
      Owner least = reachable(most);
      if (least == null) {
        // Every reachable member has at most one partition fewer, and no later move changes that.
        owners.forEach(owner -> owner.settled |= owner.visitedIn == searches);
      } else {
        shift(most, least);
      }
    }
  }

  private @Nullable Owner mostLoaded() {
    Owner most = null;
    for (Owner owner : owners) {
      if (!owner.settled && (most == null || owner.load > most.load)) {
        most = owner;
      }
    }
    return most;
  }

  /**
   * Searches breadth-first for a member with at least two partitions fewer. Returns null if there
   * is none.
   */
  private @Nullable Owner reachable(Owner start) {
    searches++;
    start.from = null;
    start.visitedIn = searches;
    Set<Long> topics = new HashSet<>();
    ArrayDeque<Owner> level = new ArrayDeque<>(List.of(start));
    while (!level.isEmpty()) {
      ArrayDeque<Owner> next = new ArrayDeque<>();
      Owner least = null;
      for (Owner owner : level) {
        for (Long topicId : owner.byTopic.keySet()) {
          if (topics.add(topicId)) {
            for (Owner subscriber : subscribers.getOrDefault(topicId, List.of())) {
              if (!subscriber.settled && subscriber.visitedIn != searches) {
                subscriber.visitedIn = searches;
                subscriber.from = owner;
                next.add(subscriber);
                least = least == null || subscriber.load < least.load ? subscriber : least;
              }
            }
          }
        }
      }
      if (least != null && least.load <= start.load - 2) {
        return least;
      }
      level = next;
    }
    return null;
  }

  private void shift(Owner start, Owner end) {
    Owner to = end;
    while (to != start) {
      Owner from = to.from;
      if (from == null) {
        throw new IllegalStateException("expected a path from " + start.member);
      }
      PartitionId partition = choose(from, to);
      from.give(partition);
      to.take(partition);
      to = from;
    }
  }

  /**
   * Chooses the partition to move. It prefers one that returns to its previous owner, then one that
   * has moved anyway, then one that gains zone locality.
   */
  private PartitionId choose(Owner from, Owner to) {
    PartitionId best = null;
    int bestScore = Integer.MIN_VALUE;
    for (Map.Entry<Long, TreeSet<PartitionId>> ofTopic : from.byTopic.entrySet()) {
      if (to.member.topicIds().contains(ofTopic.getKey())) {
        for (PartitionId partition : ofTopic.getValue()) {
          int score = score(partition, from, to);
          if (best == null
              || score > bestScore
              || (score == bestScore && partition.compareTo(best) > 0)) {
            best = partition;
            bestScore = score;
          }
        }
      }
    }
    if (best == null) {
      throw new IllegalStateException("expected a partition for " + to.member);
    }
    return best;
  }

  private int score(PartitionId partition, Owner from, Owner to) {
    String previousOwner = input.sticky().get(partition);
    int score = 0;
    if (to.member.memberId().equals(previousOwner)) {
      score += 16;
    }
    if (!from.member.memberId().equals(previousOwner)) {
      score += 8;
    }
    if (isNear.test(to.member.zone(), partition)) {
      score += 2;
    }
    if (!isNear.test(from.member.zone(), partition)) {
      score += 1;
    }
    return score;
  }

  private Map<PartitionId, String> target() {
    Map<PartitionId, String> target = new HashMap<>();
    for (Owner owner : owners) {
      for (TreeSet<PartitionId> ofTopic : owner.byTopic.values()) {
        ofTopic.forEach(partition -> target.put(partition, owner.member.memberId()));
      }
    }
    return target;
  }
}

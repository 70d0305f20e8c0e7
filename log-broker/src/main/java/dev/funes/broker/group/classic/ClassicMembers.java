package dev.funes.broker.group.classic;

import dev.funes.broker.ClassicGroupApi.Identity;
import dev.funes.broker.ClassicGroupApi.Status;
import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicMember.Protocol;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The members of a classic group in the order in which they joined, and their common protocols. */
final class ClassicMembers {
  private final Map<String, LiveMember> byId = new LinkedHashMap<>();
  private final Map<String, LiveMember> byInstanceId = new HashMap<>();

  void add(LiveMember member) {
    byId.put(member.id(), member);
    if (member.value().isStatic()) {
      byInstanceId.put(member.value().instanceId(), member);
    }
  }

  void remove(LiveMember member) {
    byId.remove(member.id());
    byInstanceId.remove(member.value().instanceId());
  }

  Collection<LiveMember> all() {
    return byId.values();
  }

  /** A copy, so that the caller can remove members. */
  List<LiveMember> matching(Predicate<LiveMember> condition) {
    return all().stream().filter(condition).toList();
  }

  List<ClassicMember> values() {
    return all().stream().map(LiveMember::value).toList();
  }

  int size() {
    return byId.size();
  }

  boolean isEmpty() {
    return byId.isEmpty();
  }

  long sizeBytes() {
    return all().stream().mapToLong(LiveMember::sizeBytes).sum();
  }

  int rebalanceTimeoutMillis() {
    return all().stream()
        .mapToInt(member -> member.value().rebalanceTimeoutMillis())
        .max()
        .orElse(0);
  }

  @Nullable LiveMember withId(String id) {
    return byId.get(id);
  }

  @Nullable LiveMember withInstanceId(String instanceId) {
    return byInstanceId.get(instanceId);
  }

  /** The member with this id and, if one is given, this instance id. See {@link #whyNot}. */
  @Nullable LiveMember find(Identity identity) {
    LiveMember member =
        identity.instanceId().isEmpty()
            ? withId(identity.memberId())
            : withInstanceId(identity.instanceId());
    return member != null && member.id().equals(identity.memberId()) ? member : null;
  }

  /** Why {@link #find} found nothing. */
  Status whyNot(Identity identity) {
    return byInstanceId.containsKey(identity.instanceId())
        ? Status.FENCED_INSTANCE
        : Status.UNKNOWN_MEMBER;
  }

  /** The names of those protocols that all members support, ignoring one member. */
  Set<String> supported(List<Protocol> protocols, @Nullable LiveMember ignored) {
    Set<String> names = new LinkedHashSet<>(names(protocols));
    for (LiveMember member : all()) {
      if (!member.equals(ignored)) {
        names.retainAll(names(member.value().protocols()));
      }
    }
    return names;
  }

  /**
   * Selects the common protocol that most members prefer. The oldest member's order breaks a tie.
   * There must be a member.
   */
  String selectProtocol() {
    Map<String, Integer> votes = new LinkedHashMap<>();
    supported(all().iterator().next().value().protocols(), null)
        .forEach(name -> votes.put(name, 0));
    for (LiveMember member : all()) {
      names(member.value().protocols()).stream()
          .filter(votes::containsKey)
          .findFirst()
          .ifPresent(name -> votes.merge(name, 1, Integer::sum));
    }
    return votes.entrySet().stream()
        .reduce((best, next) -> next.getValue() > best.getValue() ? next : best)
        .orElseThrow()
        .getKey();
  }

  private static List<String> names(List<Protocol> protocols) {
    return protocols.stream().map(Protocol::name).toList();
  }
}

package dev.funes.server.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.OffsetCause;
import dev.funes.client.OffsetChange;
import dev.funes.client.OffsetHistoryEntry;
import dev.funes.client.OffsetHistoryPage;
import dev.funes.client.TopicPartition;
import dev.funes.server.TestClients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Records the actions of a group's members and checks two invariants: a partition has one owner per
 * generation, and no member starts before an acknowledged commit.
 *
 * <p>Thread-safe. Violations are collected, and {@link #check} throws them.
 */
final class GroupChecker {
  private record Ownership(long generation, TopicPartition partition) {}

  private final Map<Ownership, String> owners = new ConcurrentHashMap<>();
  private final Map<TopicPartition, Long> acknowledged = new ConcurrentHashMap<>();
  private final Set<String> processed = ConcurrentHashMap.newKeySet();
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  final AtomicLong deliveries = new AtomicLong();

  /** Records that a member was assigned a partition and starts at this offset. */
  void assigned(String member, long generation, TopicPartition partition, long offset) {
    owns(member, generation, partition);
    long committed = acknowledged.getOrDefault(partition, 0L);
    if (offset < committed) {
      violation(
          "%s begins %s at %d in generation %d, but %d was committed"
              .formatted(member, partition, offset, generation, committed));
    }
  }

  private void owns(String member, long generation, TopicPartition partition) {
    String before = owners.putIfAbsent(new Ownership(generation, partition), member);
    if (before != null && !before.equals(member)) {
      violation(
          "%s has two owners in generation %d: %s and %s"
              .formatted(partition, generation, before, member));
    }
  }

  void processed(String member, long generation, ConsumedRecord record) {
    owns(member, generation, record.topicPartition());
    deliveries.incrementAndGet();
    processed.add(TestClients.value(record));
  }

  /** Records an acknowledged commit. */
  void committed(TopicPartition partition, long offset) {
    acknowledged.merge(partition, offset, Math::max);
  }

  void violation(String what) {
    violations.add(what);
  }

  int distinct() {
    return processed.size();
  }

  /** Waits for this many further deliveries. */
  void awaitMore(int count) {
    long enough = deliveries.get() + count;
    await()
        .atMost(Duration.ofSeconds(90))
        .until(() -> !violations.isEmpty() || deliveries.get() >= enough);
    check();
  }

  void check() {
    assertThat(violations).isEmpty();
  }

  /** Checks the group's offset history, and returns the number of commits. */
  static long assertNoCommittedOffsetWentBack(Admin admin, String group) {
    long before = 0;
    long commits = 0;
    while (true) {
      OffsetHistoryPage page = admin.offsetHistory(group, before, 1_000, false);
      for (OffsetHistoryEntry entry : page.entries()) {
        assertThat(entry.cause()).isEqualTo(OffsetCause.COMMIT);
        commits++;
        for (OffsetChange change : entry.changes()) {
          Long from = change.from();
          assertThat(change.to())
              .as("entry %d, %s, from %s", entry.id(), change.partition(), from)
              .isNotNull()
              .isGreaterThanOrEqualTo(from == null ? 0L : from);
        }
      }
      if (!page.more()) {
        return commits;
      }
      before = page.entries().getLast().id();
    }
  }

  /** Returns the values that no member has processed. */
  List<String> missing(Set<String> expected) {
    return expected.stream().filter(value -> !processed.contains(value)).toList();
  }
}

package dev.funes.chaos.workload;

import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A consumer of either client library. Its methods throw that library's exceptions. */
interface ConsumerAdapter extends AutoCloseable {

  /** A record that a poll returned. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Polled(TopicPartition partition, long offset, byte @Nullable [] value) {}

  /** Told of changes to a member's assignment, from within poll and close. */
  interface Rebalances {
    void assigned(Collection<TopicPartition> partitions);

    void revoked(Collection<TopicPartition> partitions);

    void lost(Collection<TopicPartition> partitions);
  }

  void subscribe(List<String> topics, Rebalances listener);

  List<Polled> poll(Duration timeout);

  long position(TopicPartition partition);

  /** The log start offsets of at least these assigned partitions. */
  Map<TopicPartition, Long> startOffsets(Collection<TopicPartition> partitions);

  void commit(Map<TopicPartition, Long> offsets);

  /** The generation or member epoch. */
  long generation();

  /**
   * Whether the first poll after an eviction may report an assignment from before it, together with
   * the new generation.
   */
  default boolean reportsStaleAssignments() {
    return false;
  }

  @Override
  void close();
}

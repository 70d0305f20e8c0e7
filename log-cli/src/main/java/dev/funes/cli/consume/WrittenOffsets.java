package dev.funes.cli.consume;

import dev.funes.client.CommitFencedException;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.RebalanceListener;
import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tracks the printed offsets of each partition and commits them to the consumer group, including
 * before a partition is revoked.
 */
final class WrittenOffsets implements RebalanceListener {
  private static final long COMMIT_EVERY_NANOS = Duration.ofSeconds(1).toNanos();

  private final Consumer consumer;
  private final boolean commits;
  private final boolean isFiltered;
  private final ConsumerPositioner positioner;
  // The offset after the last record that was written out.
  private final SortedMap<TopicPartition, Long> next = new TreeMap<>();
  private boolean uncommitted;
  private long lastCommitNanos = System.nanoTime();

  /**
   * @param positioner positions assigned partitions that have no committed offset
   */
  WrittenOffsets(
      Consumer consumer, boolean commits, boolean isFiltered, ConsumerPositioner positioner) {
    this.isFiltered = isFiltered;
    this.consumer = consumer;
    this.commits = commits;
    this.positioner = positioner;
  }

  /** Marks a record as printed. The output must be flushed before the next commit. */
  void wrote(ConsumedRecord last) {
    next.put(last.topicPartition(), last.offset() + 1);
    uncommitted = true;
  }

  SortedMap<TopicPartition, Long> offsets() {
    return Collections.unmodifiableSortedMap(next);
  }

  /**
   * Advances to the consumer's positions once all polled records are printed, so that filtered
   * records, trailing markers and aborted records count as read. A position beyond the stop offset
   * is ignored, because the records there were not printed.
   */
  void reachedPositions(StopCondition until) {
    for (TopicPartition partition : consumer.assignment()) {
      long position = consumer.position(partition);
      Long before = next.get(partition);
      if (position <= until.end(partition) && (before == null ? isFiltered : before < position)) {
        next.put(partition, position);
        uncommitted = true;
      }
    }
  }

  /** Commits if idle or if the interval has elapsed. After a timeout, a later call retries. */
  void commitWhenDue(boolean idle) {
    if (idle || System.nanoTime() - lastCommitNanos >= COMMIT_EVERY_NANOS) {
      try {
        commit();
      } catch (CommitFencedException e) {
        uncommitted = true; // A partition was lost. The next poll reports it.
      } catch (FunesException e) {
        if (e.code() != ErrorCode.TIMEOUT) {
          throw e;
        }
        uncommitted = true;
      }
    }
  }

  void commit() {
    lastCommitNanos = System.nanoTime();
    if (commits && uncommitted) {
      uncommitted = false;
      consumer.commit(next);
    }
  }

  @Override
  public void onAssigned(Consumer of, Collection<TopicPartition> partitions) {
    List<TopicPartition> moved = positioner.seekUncommitted(new ArrayList<>(partitions));
    for (TopicPartition partition : moved) {
      // Commit the start position, so that new records are not skipped if the command exits before
      // it receives any.
      next.put(partition, of.position(partition));
      uncommitted = true;
    }
  }

  @Override
  public void onRevoked(Consumer of, Collection<TopicPartition> partitions) {
    try {
      commit();
    } catch (CommitFencedException e) {
      uncommitted = true; // The next owner rereads the uncommitted records.
    }
    next.keySet().removeAll(partitions);
  }

  @Override
  public void onLost(Consumer of, Collection<TopicPartition> partitions) {
    next.keySet().removeAll(partitions);
  }
}

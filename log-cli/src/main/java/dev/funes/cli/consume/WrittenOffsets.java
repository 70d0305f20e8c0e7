package dev.funes.cli.consume;

import dev.funes.cli.common.OutputReader;
import dev.funes.client.CommitFencedException;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.RebalanceListener;
import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Tracks the printed offsets of each partition. It commits those that the reader of the output has
 * taken to the consumer group, including before a partition is revoked.
 */
final class WrittenOffsets implements RebalanceListener {
  private static final long COMMIT_EVERY_NANOS = Duration.ofSeconds(1).toNanos();

  private final Consumer consumer;
  private final boolean commits;
  private final boolean isFiltered;
  private final ConsumerPositioner positioner;
  private final OutputReader reader;

  /** A partition is read up to an offset once the output is taken up to a position. */
  private record Mark(long outputPosition, TopicPartition partition, long offset) {}

  private final Deque<Mark> untaken = new ArrayDeque<>();
  // The offset after the last record that was written out, and after the last that was taken.
  private final SortedMap<TopicPartition, Long> next = new TreeMap<>();
  private final Map<TopicPartition, Long> taken = new HashMap<>();
  private boolean uncommitted;
  private long lastCommitNanos = System.nanoTime();

  /**
   * @param positioner positions assigned partitions that have no committed offset
   */
  WrittenOffsets(
      Consumer consumer,
      boolean commits,
      boolean isFiltered,
      ConsumerPositioner positioner,
      OutputReader reader) {
    this.reader = reader;
    this.isFiltered = isFiltered;
    this.consumer = consumer;
    this.commits = commits;
    this.positioner = positioner;
  }

  /** Notes a record that ends at this position of the output. */
  void wrote(ConsumedRecord record, long outputPosition) {
    if (commits) {
      untaken.add(new Mark(outputPosition, record.topicPartition(), record.offset() + 1));
    }
  }

  /** Notes the last record of a poll, once the output is flushed. */
  void flushed(ConsumedRecord last) {
    next.put(last.topicPartition(), last.offset() + 1);
    collect();
  }

  /** True if records wait for a reader that is gone. */
  boolean isReaderGone() {
    collect();
    return !untaken.isEmpty() && reader.isGone();
  }

  /**
   * Waits until the reader has taken all records or is gone, and commits its progress meanwhile.
   */
  void awaitReader(BooleanSupplier keepsWaiting) {
    if (!untaken.isEmpty()) {
      var _ =
          reader.await(
              untaken.getLast().outputPosition,
              () -> {
                if (isCommitDue()) {
                  var _ =
                      consumer.poll(
                          Duration.ZERO); // A member that does not poll loses its partitions.
                  commitWhenDue(true);
                }
                return keepsWaiting.getAsBoolean();
              });
    }
  }

  private void collect() {
    while (!untaken.isEmpty() && reader.hasTaken(untaken.getFirst().outputPosition)) {
      Mark mark = untaken.removeFirst();
      taken.put(mark.partition, mark.offset);
      uncommitted = true;
    }
  }

  private void reached(TopicPartition partition, long offset) {
    next.put(partition, offset);
    if (commits) {
      untaken.add(
          new Mark(untaken.isEmpty() ? 0 : untaken.getLast().outputPosition, partition, offset));
    }
  }

  private boolean isCommitDue() {
    return System.nanoTime() - lastCommitNanos >= COMMIT_EVERY_NANOS;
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
        reached(partition, position);
      }
    }
  }

  /** Commits if idle or if the interval has elapsed. After a timeout, a later call retries. */
  void commitWhenDue(boolean idle) {
    if (idle || isCommitDue()) {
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
    collect();
    if (commits && uncommitted) {
      uncommitted = false;
      consumer.commit(taken);
    }
  }

  @Override
  public void onAssigned(Consumer of, Collection<TopicPartition> partitions) {
    List<TopicPartition> moved = positioner.seekUncommitted(new ArrayList<>(partitions));
    for (TopicPartition partition : moved) {
      // Commit the start position, so that new records are not skipped if the command exits before
      // it receives any.
      next.put(partition, of.position(partition));
      taken.put(partition, of.position(partition));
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
    onLost(of, partitions);
  }

  @Override
  public void onLost(Consumer of, Collection<TopicPartition> partitions) {
    Set<TopicPartition> lost = Set.copyOf(partitions);
    next.keySet().removeAll(lost);
    taken.keySet().removeAll(lost);
    untaken.removeIf(mark -> lost.contains(mark.partition));
  }
}

package dev.funes.client;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An offset in each of a set of partitions, such as the offsets at one point in time. The record at
 * each offset is the first one after the cut.
 *
 * @param offsets the offset in each partition
 * @param time the time that the cut was made at, or null. Timestamps need not rise with offsets, so
 *     a {@link Replay} from or to such a cut selects records by this time
 */
public record Cut(SortedMap<TopicPartition, Long> offsets, @Nullable Time time) {

  /**
   * The time of a cut.
   *
   * @param millis in epoch milliseconds
   * @param ends the end offsets when the cut was made, up to which records may have an earlier time
   */
  public record Time(long millis, Map<TopicPartition, Long> ends) {
    /** Copies the offsets. */
    public Time {
      ends = Map.copyOf(ends);
    }
  }

  /**
   * Creates a cut without a time.
   *
   * @throws IllegalArgumentException if an offset is negative
   */
  public Cut(SortedMap<TopicPartition, Long> offsets) {
    this(offsets, null);
  }

  /**
   * Copies the offsets.
   *
   * @throws IllegalArgumentException if an offset is negative
   */
  // Written out: javac drops the @Nullable of the components from a compact constructor.
  public Cut(SortedMap<TopicPartition, Long> offsets, @Nullable Time time) {
    this.offsets = Collections.unmodifiableSortedMap(new TreeMap<>(offsets));
    this.time = time;
    offsets.forEach((partition, offset) -> {
      if (offset < 0) {
        throw new IllegalArgumentException(
            "offset: " + offset + " of " + partition + " is negative");
      }
    });
  }

  /** Creates a cut at the given offsets, none of which may be negative. */
  public static Cut of(Map<TopicPartition, Long> offsets) {
    return new Cut(new TreeMap<>(offsets));
  }

  /**
   * Returns the offset in a partition.
   *
   * @throws IllegalArgumentException if the partition is not part of the cut
   */
  public long offset(TopicPartition partition) {
    Long offset = offsets.get(partition);
    if (offset == null) {
      throw new IllegalArgumentException("partition: " + partition + " is not part of the cut");
    }
    return offset;
  }

  /** Returns a cut with the same time at other offsets, which may be those of fewer partitions. */
  public Cut withOffsets(Map<TopicPartition, Long> others) {
    return new Cut(new TreeMap<>(others), time);
  }

  /** The exclusive offsets up to which a read that ends at this cut looks for records. */
  Cut readLimit() {
    if (time == null) {
      return this;
    }
    SortedMap<TopicPartition, Long> limits = new TreeMap<>(offsets);
    limits.replaceAll(
        (partition, offset) -> Math.max(offset, time.ends.getOrDefault(partition, 0L)));
    return new Cut(limits);
  }
}

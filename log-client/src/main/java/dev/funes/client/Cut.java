package dev.funes.client;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An offset in each of a set of partitions, such as the offsets at one point in time. The record at
 * each offset is the first one after the cut.
 *
 * @param offsets the offset in each partition
 */
public record Cut(SortedMap<TopicPartition, Long> offsets) {
  /**
   * Copies the offsets.
   *
   * @throws IllegalArgumentException if an offset is negative
   */
  public Cut {
    offsets = Collections.unmodifiableSortedMap(new TreeMap<>(offsets));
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
}

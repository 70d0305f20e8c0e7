package dev.funes.client;

import dev.funes.record.MirroredBatches;
import dev.funes.record.RecordBatch;
import java.util.List;

/**
 * Batches of one partition in offset order, each with the time from which its age counts.
 * Immutable.
 */
public final class DatedBatches {
  private final List<RecordBatch> batches;
  private final List<Long> appendMillis;
  private final boolean fullSegments;
  private final boolean remembersIds;

  /**
   * Creates a sequence. The bytes of the batches are not copied.
   *
   * @param appendMillis one for each batch, which may be {@link MirroredBatches#UNKNOWN_TIME}
   * @param fullSegments true if the segments of their log span all of {@code segment.ms} whatever
   *     the retention, as Kafka's do
   * @throws IllegalArgumentException if the lists differ in size
   */
  public DatedBatches(List<RecordBatch> batches, List<Long> appendMillis, boolean fullSegments) {
    this(batches, appendMillis, fullSegments, /* remembersIds= */ false);
  }

  private DatedBatches(
      List<RecordBatch> batches,
      List<Long> appendMillis,
      boolean fullSegments,
      boolean remembersIds) {
    if (batches.size() != appendMillis.size()) {
      throw new IllegalArgumentException(
          "appendMillis: expected %d times, was %d".formatted(batches.size(), appendMillis.size()));
    }
    this.batches = List.copyOf(batches);
    this.appendMillis = List.copyOf(appendMillis);
    this.fullSegments = fullSegments;
    this.remembersIds = remembersIds;
  }

  /**
   * Returns a copy whose deduplication ids a mirror with a window stores, once {@link
   * Admin#upgradeCluster} has enabled that. An append then takes at most 25,000 records with an id.
   */
  public DatedBatches withRememberedIds() {
    return new DatedBatches(batches, appendMillis, fullSegments, /* remembersIds= */ true);
  }

  boolean remembersIds() {
    return remembersIds;
  }

  /** Returns the batches. */
  public List<RecordBatch> batches() {
    return batches;
  }

  /** Returns the time of each batch, in milliseconds since the Unix epoch. */
  public List<Long> appendMillis() {
    return appendMillis;
  }

  boolean fullSegments() {
    return fullSegments;
  }
}

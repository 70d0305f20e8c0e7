package dev.funes.broker;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntFunction;

/**
 * What a {@link FetchPoll} reads.
 *
 * @param partitions in order of priority: earlier ones use up {@code bytesMax} first
 * @param bytesMin the poll waits until this much is available
 * @param bytesMax the size of all batches, at most {@link #BYTES_MAX}. The first batch of the
 *     response is returned even if it exceeds this limit or that of its partition
 * @param waitMillisMax how long to wait, at most {@link #WAIT_MILLIS_MAX}
 * @param buffers returns a writable buffer with exactly the given capacity, for the batches of one
 *     partition. It is called by one thread at a time, and never after the poll has completed
 * @param fromFiles true to get {@link FetchResult.FileBatches} instead of a copy, for a partition
 *     with at least {@link #FILE_BYTES_MIN}
 * @param isolation {@link Isolation#READ_COMMITTED} stops at the stable offset and fills {@link
 *     FetchResult#aborted}. Batches include markers and aborted records, but no fillers
 * @param endMarker what a reader gets if only a gap lies between its offset and the end offset
 * @param fromFollower true to also read partitions that this node only follows, as long as it knows
 *     their leader
 */
public record PollSpec(
    List<Partition> partitions,
    int bytesMin,
    int bytesMax,
    int waitMillisMax,
    IntFunction<ByteBuffer> buffers,
    boolean fromFiles,
    Isolation isolation,
    EndMarker endMarker,
    boolean fromFollower) {
  public static final int BYTES_MAX = 8 << 20;
  public static final int WAIT_MILLIS_MAX = 60_000;
  public static final int PARTITIONS_MAX = 50_000;

  /** Less is cheaper to copy. This also limits the open files of a response. */
  public static final int FILE_BYTES_MIN = 256 << 10;

  /** The marker that takes a reader past a gap at the end of a compacted or mirrored log. */
  public enum EndMarker {
    /** The reader stays where it is until the next record. */
    NONE,
    /** At the last offset of the gap, for readers that skip markers. */
    IN_GAP,
    /**
     * Before the requested offset, in a batch that covers the gap. It does not end the wait,
     * because a reader that ignores it would ask again at once.
     */
    BEFORE_GAP
  }

  /**
   * Where to read one partition, and how much of it.
   *
   * @param topicId a topic with another id counts as unknown; 0 accepts any
   */
  public record Partition(String topic, long topicId, int partition, long offset, int bytesMax) {}

  /** Lowers the limits to their maximum; throws {@link BrokerException} on too many partitions. */
  public PollSpec {
    if (partitions.size() > PARTITIONS_MAX) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "partitions", "partitions must have at most " + PARTITIONS_MAX + " entries"));
    }
    partitions = List.copyOf(partitions);
    bytesMax = Math.clamp(bytesMax, 0, BYTES_MAX);
    bytesMin = Math.clamp(bytesMin, 0, BYTES_MAX);
    waitMillisMax = Math.clamp(waitMillisMax, 0, WAIT_MILLIS_MAX);
  }
}

package dev.funes.chaos.history;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.util.List;
import java.util.Map;

/** An event of the workloads that use the object store. */
public sealed interface StoreOp extends WorkloadEvent {
  String TIERED_TOPIC = "chaos-tiered";
  int TIERED_PARTITIONS = 3;

  /** The first event. */
  record Setup(long nanos, boolean tiering, boolean backups, boolean failing) implements StoreOp {}

  /** A record of the tiered topic was acknowledged. */
  record Appended(long nanos, int partition, long offset, long id) implements StoreOp {}

  /** A record that was read, with its id in its own workload. A corrupt one has a negative id. */
  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  record Found(long offset, long id) {}

  /**
   * A read of the tiered topic.
   *
   * @param complete true for the final read, which must return the whole partition
   * @param localStartOffset the records before it were only in the store when the read began
   */
  record Replayed(
      long nanos,
      boolean complete,
      int partition,
      long fromOffset,
      long localStartOffset,
      List<Found> records)
      implements StoreOp {}

  /**
   * The end of a time in which the store was unavailable.
   *
   * @param objectsLost of segments that the nodes still had
   * @param reports the warnings and errors about the store that the nodes logged meanwhile
   */
  record Outage(long nanos, long beganNanos, int objectsLost, long reports) implements StoreOp {}

  /** A backup is complete. It began at {@code beganNanos} or later. */
  record BackedUp(long nanos, long beganNanos, String backup, long pausedMillis)
      implements StoreOp {}

  /** A backup failed, or its outcome is unknown. Faults may cause that. */
  record BackupFailed(long nanos, String problem) implements StoreOp {}

  /** The committed records of a restored partition, and the groups' committed offsets in it. */
  record Contents(
      String topic,
      int partition,
      long startOffset,
      long endOffset,
      List<Found> records,
      Map<String, Long> groupOffsets) {}

  /** The contents of a cluster restored from a backup. */
  record Restored(long nanos, String backup, List<Contents> partitions) implements StoreOp {}

  /** A backup that was not restored has passed {@code funes backup verify}. */
  record Verified(long nanos, String backup) implements StoreOp {}

  /** A complete backup could not be verified, restored or read. */
  record Unusable(long nanos, String backup, String problem) implements StoreOp {}
}

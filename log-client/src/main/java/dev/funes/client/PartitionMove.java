package dev.funes.client;

import dev.funes.proto.v1.PartitionMoveStatus;
import org.jspecify.annotations.Nullable;

/** A move of a partition to another Raft group. Immutable. */
public final class PartitionMove {
  /** How far a move has come. */
  public enum Phase {
    /** The move is part of a dry run. */
    PLANNED,
    /** The move has not begun. One move of the cluster copies at a time. */
    WAITING,
    /** The partition is in the source, and is being copied to the target. */
    COPYING,
    /** The partition is in the target. The source has yet to delete it. */
    SWITCHED,
    /** The partition stays in the source. The target has yet to delete its copy. */
    CANCELLED,
    /** A phase that this client does not know. */
    UNKNOWN
  }

  private final PartitionMoveStatus status;

  PartitionMove(PartitionMoveStatus status) {
    this.status = status;
  }

  /** The partition. Its topic is empty if the caller may not describe it. */
  public TopicPartition partition() {
    return new TopicPartition(status.getTopic(), status.getPartition());
  }

  /** The Raft group that had the partition when the move started. */
  public int from() {
    return status.getFromRaftGroup();
  }

  /** The Raft group that the partition moves to. */
  public int to() {
    return status.getToRaftGroup();
  }

  /** The phase at the time of the response. */
  public Phase phase() {
    return switch (status.getPhase()) {
      case PHASE_UNSPECIFIED -> Phase.PLANNED;
      case WAITING -> Phase.WAITING;
      case COPYING -> Phase.COPYING;
      case SWITCHED -> Phase.SWITCHED;
      case CANCELLED -> Phase.CANCELLED;
      case UNRECOGNIZED -> Phase.UNKNOWN;
    };
  }

  /** The limit of the copying; 0 for the nodes' {@code catch-up-bytes-per-second}. */
  public long bytesPerSecond() {
    return status.getBytesPerSecond();
  }

  /** The bytes that the target has. Only {@link PartitionMoveAdmin#list} reports progress. */
  public long copiedBytes() {
    return status.getCopiedBytes();
  }

  /** The size of the partition without what is only in the object store; null if unknown. */
  public @Nullable Long totalBytes() {
    return status.hasTotalBytes() ? status.getTotalBytes() : null;
  }

  /** Why the last attempt failed or the move cannot continue, or null. The cluster retries. */
  public @Nullable String problem() {
    return status.getProblem().isEmpty() ? null : status.getProblem();
  }

  @Override
  public String toString() {
    return "%s from Raft group %d to %d: %s%s"
        .formatted(
            partition(), from(), to(), phase(), problem() == null ? "" : " (" + problem() + ")");
  }
}

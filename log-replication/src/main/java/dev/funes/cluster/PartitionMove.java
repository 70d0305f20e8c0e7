package dev.funes.cluster;

/**
 * The move of a partition to another Raft group (ADR 110).
 *
 * @param attempt grows with each attempt to copy the partition, and from one move to the next. Only
 *     the latest attempt can switch
 * @param bytesPerSecond limits the copying; 0 for the node's {@code catch-up-bytes-per-second}
 */
public record PartitionMove(
    PartitionId partition,
    RaftGroupId from,
    RaftGroupId to,
    Phase phase,
    long attempt,
    long bytesPerSecond) {
  /** The order of the constants is a stored format. */
  public enum Phase {
    /** Nothing has been copied. */
    WAITING,
    /** The partition is still in the source, which may have sealed it. */
    COPYING,
    /** The partition is in the target, and the source has yet to delete it. */
    SWITCHED,
    /** The partition stays in the source, and the target has yet to delete its copy. */
    CANCELLED
  }

  /** True once the move has switched or was cancelled, neither of which can be undone. */
  public boolean isDecided() {
    return phase == Phase.SWITCHED || phase == Phase.CANCELLED;
  }

  public PartitionMove with(Phase next, long nextAttempt) {
    return new PartitionMove(partition, from, to, next, nextAttempt, bytesPerSecond);
  }
}

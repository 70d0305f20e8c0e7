package dev.funes.replication.checkpoint;

/** The number of checkpoints that a replica has written, and how long they took. */
public record CheckpointTotals(long count, long nanos) {

  static final CheckpointTotals NONE = new CheckpointTotals(0, 0);
}

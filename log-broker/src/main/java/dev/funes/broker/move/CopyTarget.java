package dev.funes.broker.move;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.PartitionMove;
import dev.funes.concurrent.Pacer;
import dev.funes.replication.command.MoveCommand;
import java.util.concurrent.TimeUnit;

/** The copy in the target Raft group, as one attempt sends to it. One thread uses it. */
final class CopyTarget {
  private static final int CHUNK_BYTES_MIN = 16 << 10;
  private static final int CHUNK_BYTES_MAX = 1 << 20;
  private static final int CHUNKS_PER_SECOND_MIN = 4;
  private static final long CHECK_MILLIS = 100;

  private final MoveCalls calls;
  private final PartitionMove move;
  private final Pacer pacer;
  private final long bytesPerSecond;
  private final Runnable requireCurrent;
  private boolean urgent;

  /**
   * @param requireCurrent throws if the attempt must end
   */
  CopyTarget(
      MoveCalls calls,
      PartitionMove move,
      Pacer pacer,
      long bytesPerSecond,
      Runnable requireCurrent) {
    this.calls = calls;
    this.move = move;
    this.pacer = pacer;
    this.bytesPerSecond = bytesPerSecond;
    this.requireCurrent = requireCurrent;
  }

  PartitionId partition() {
    return move.partition();
  }

  long attempt() {
    return move.attempt();
  }

  /** Lifts the rate limit and shortens the timeouts, because writers are waiting. */
  void hurry() {
    urgent = true;
  }

  int chunkBytes() {
    return urgent
        ? CHUNK_BYTES_MAX
        : Math.clamp(bytesPerSecond / CHUNKS_PER_SECOND_MIN, CHUNK_BYTES_MIN, CHUNK_BYTES_MAX);
  }

  /** See {@link MoveCalls#apply}. */
  long send(MoveCommand step, long plannedBytes) {
    requireCurrent.run();
    return calls.apply(
        move.to(),
        step,
        plannedBytes,
        urgent ? MoveCalls.URGENT_MILLIS_MAX : MoveCalls.CALL_MILLIS_MAX);
  }

  /** Waits as long as the rate limit requires for these bytes. */
  void pace(long bytes) throws InterruptedException {
    long millis = urgent ? 0 : TimeUnit.NANOSECONDS.toMillis(pacer.reserve(bytes, bytesPerSecond));
    for (; millis > 0; millis -= CHECK_MILLIS) {
      pacer.sleepMillis(Math.min(millis, CHECK_MILLIS));
      requireCurrent.run();
    }
  }
}

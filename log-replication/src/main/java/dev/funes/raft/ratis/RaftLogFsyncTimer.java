package dev.funes.raft.ratis;

import dev.funes.raft.StageTimes;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.server.raftlog.RaftLog;

/** The timer that Ratis runs around each write and fsync of one Raft log. Thread-safe. */
public final class RaftLogFsyncTimer implements Timekeeper {

  private volatile StageTimes times = new StageTimes();

  RaftLogFsyncTimer() {}

  /**
   * Reports the fsyncs of a Raft log from now on. Does nothing if the class path gives Ratis
   * another metrics implementation than {@link NoRatisMetrics}.
   */
  public static void connect(RaftLog log, StageTimes times) {
    if (log.getRaftLogMetrics() instanceof SegmentedRaftLogMetrics metrics
        && metrics.getSyncTimer() instanceof RaftLogFsyncTimer timer) {
      timer.times = times;
    }
  }

  @Override
  public Context time() {
    long startNanos = System.nanoTime();
    return () -> {
      times.ended(StageTimes.Stage.RAFT_LOG_FSYNC, startNanos);
      return System.nanoTime() - startNanos;
    };
  }
}

package dev.funes.raft;

import java.util.function.ObjLongConsumer;

/**
 * Reports how long Raft entries spend in each stage of the write path. The Raft groups of a node
 * share one instance. Thread-safe.
 */
public final class StageTimes {

  /** Each stage is measured once per Raft entry or per fsync. */
  public enum Stage {
    /** The oldest command of an entry waits until the entry is submitted. */
    QUEUE,
    /** From the submission of an entry until the leader has committed and applied it. */
    REPLICATION,
    /** One write and fsync of a Raft log. */
    RAFT_LOG_FSYNC,
    /** One fsync of the segments that direct appends have written. */
    SEGMENT_FSYNC,
    /** The state machine applies one entry. */
    APPLY
  }

  private volatile ObjLongConsumer<Stage> listener = (_, _) -> {};

  /** The listener gets each duration in nanoseconds, on the write path, so it must not block. */
  public void reportTo(ObjLongConsumer<Stage> listener) {
    this.listener = listener;
  }

  /** Reports a stage that began at this value of {@link System#nanoTime} and ends now. */
  public void ended(Stage stage, long startNanos) {
    took(stage, System.nanoTime() - startNanos);
  }

  public void took(Stage stage, long nanos) {
    listener.accept(stage, nanos);
  }
}

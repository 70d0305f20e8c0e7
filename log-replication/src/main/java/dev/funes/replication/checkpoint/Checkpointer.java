package dev.funes.replication.checkpoint;

import dev.funes.log.checkpoint.Checkpoint;
import dev.funes.log.checkpoint.CheckpointManifest;
import dev.funes.log.checkpoint.CheckpointStore;
import dev.funes.raft.FatalHandler;
import dev.funes.raft.TermIndexed;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.disk.LocalPartitions;
import dev.funes.replication.disk.LocalPartitions.Captured;
import dev.funes.state.KeyedState;
import dev.funes.time.ClusterTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes the checkpoints of one data Raft group, one at a time.
 *
 * <p>The apply thread captures the positions of the partitions and hard links to the keyed state,
 * both at the same Raft index. The checkpoint thread then fsyncs the segments and writes the
 * manifest. Only when that is durable does it publish the checkpoint and delete the files that only
 * older ones need.
 */
public final class Checkpointer {

  /** The subdirectory of a Raft group's directory that holds its checkpoints. */
  public static final String CHECKPOINTS = "checkpoints";

  public static final String STATE = "state";
  private static final long LOW_DISK_CHECKPOINT_MILLIS = 3_000;
  static final long DROPPED_CHECKPOINT_MILLIS = 30_000;

  /** Dropping this many bytes triggers a checkpoint, which frees their disk space. */
  static final int DROPPED_BYTES = 16 << 20;

  /** An offset takes few bytes of the Raft log, but its replay costs a lookup and a write. */
  private static final int REPLAYED_OFFSETS_MAX = 250_000;

  private final String name;
  private final CheckpointStore store;
  private final LocalPartitions partitions;
  private final KeyedState keyed;
  private final ReplicaLimits limits;
  private final InstantSource clock;
  private final Executor background;
  private final FatalHandler fatal;
  private final RaftLogRetention logRetention;
  private final BooleanSupplier diskIsShort;
  private final CheckpointPins pins;
  private final CheckpointSwitch copied;

  private volatile TermIndexed latest = TermIndexed.NONE;
  private volatile long latestMillis;
  private volatile CheckpointTotals totals = CheckpointTotals.NONE; // written under the lock
  private volatile boolean running;
  private volatile boolean keepsDropped; // written under the lock
  private boolean closed; // guarded by this
  private @Nullable Job pendingCleanup; // guarded by this
  // Only the apply thread uses this field and those below.
  private TermIndexed captured = TermIndexed.NONE;
  private @Nullable Job lastJob;
  private long capturedMillis;
  private long capturedBytes;
  private long capturedOffsetWrites;

  /**
   * @param directory the Raft group's directory
   */
  public Checkpointer(
      String name,
      Path directory,
      CheckpointStore store,
      LocalPartitions partitions,
      KeyedState keyed,
      ReplicaLimits limits,
      ClusterTime clock,
      Executor background,
      FatalHandler fatal,
      BooleanSupplier diskIsShort) {
    this.name = name;
    this.store = store;
    this.partitions = partitions;
    this.keyed = keyed;
    this.limits = limits;
    this.clock = clock.steady();
    this.background = background;
    this.fatal = fatal;
    this.diskIsShort = diskIsShort;
    this.logRetention = new RaftLogRetention(limits.raftLogKeepMillis(), limits.raftLogKeepBytes());
    this.pins = new CheckpointPins(directory, System::nanoTime);
    this.copied = new CheckpointSwitch(directory);
    this.capturedMillis = this.clock.millis();
    this.latestMillis = clock.millis();
  }

  /** Records the checkpoint that the state was restored from. Call it before any other method. */
  public void restored(Checkpoint checkpoint) {
    CheckpointManifest manifest = checkpoint.manifest();
    latest = new TermIndexed(manifest.term(), manifest.index());
    latestMillis = manifest.timeMillis();
    captured = latest;
    logRetention.add(latest, manifest.timeMillis(), 0);
  }

  /** Returns true if the newest checkpoint was copied from another node. Thread-safe. */
  public boolean isCopied() {
    return Files.exists(store.directoryOf(latest.index()).resolve(CheckpointSwitch.COPIED));
  }

  /** The newest durable checkpoint. Thread-safe. */
  public TermIndexed latest() {
    return latest;
  }

  /** The time of the newest checkpoint, or of the start if there is none. Thread-safe. */
  public long latestMillis() {
    return latestMillis;
  }

  /** Counts the checkpoints since the state was restored. Thread-safe. */
  public CheckpointTotals totals() {
    return totals;
  }

  /** Starts a checkpoint if a size or time threshold is reached. Apply thread only. */
  public void startWhenDue(TermIndexed applied, long appliedBytes) throws IOException {
    if (running || applied.index() <= captured.index()) {
      return;
    }
    boolean due =
        appliedBytes - capturedBytes >= limits.checkpointBytes()
            || keyed.offsetWrites() - capturedOffsetWrites >= REPLAYED_OFFSETS_MAX
            || partitions.droppedBytes() >= DROPPED_BYTES
            || clock.millis() - capturedMillis >= checkpointMillis(appliedBytes - capturedBytes);
    if (due) {
      Job job = capture(applied, appliedBytes);
      lastJob = job;
      running = true;
      background.execute(() -> finishInBackground(job));
    }
  }

  /**
   * Shortens the interval if disk space should be freed, because only a checkpoint deletes trimmed
   * or dropped files, and lets the Raft log be purged.
   */
  private long checkpointMillis(long newBytes) {
    long millisMax =
        diskIsShort.getAsBoolean()
            ? LOW_DISK_CHECKPOINT_MILLIS
            : partitions.hasDropped() ? DROPPED_CHECKPOINT_MILLIS : Long.MAX_VALUE;
    if (newBytes >= DROPPED_BYTES) {
      millisMax =
          Math.min(millisMax, Math.max(limits.raftLogKeepMillis(), DROPPED_CHECKPOINT_MILLIS));
    }
    return Math.min(limits.checkpointMillis(), millisMax);
  }

  /** Takes the final checkpoint on the apply thread, bypassing the checkpoint thread's queue. */
  public void takeLast(TermIndexed applied, long appliedBytes) throws IOException {
    if (applied.index() > captured.index()) {
      finish(capture(applied, appliedBytes));
    } else {
      finishCaptured();
    }
  }

  /** Apply thread: finishes the last capture, which the checkpoint thread may not have reached. */
  public void finishCaptured() throws IOException {
    if (lastJob != null) {
      finish(lastJob);
    }
  }

  /** Returns the entry up to which the Raft log may be purged. Thread-safe. */
  public TermIndexed purgeBound(long appliedIndex, long appliedBytes) {
    return pins.oldest(
        logRetention.purgeBound(
            clock.millis(), appliedIndex, appliedBytes, diskIsShort.getAsBoolean()));
  }

  /** Pins the newest checkpoint for a copy. Returns null if there is none. Thread-safe. */
  public @Nullable CheckpointListing pin() throws IOException {
    return pins.pin(store);
  }

  /** Keeps every segment file that is in use now, until the result is run once. Thread-safe. */
  public Runnable holdSegments() {
    pins.hold();
    return () -> {
      pins.release();
      try {
        // An idle Raft group, or one whose disk is full, may not take another checkpoint.
        background.execute(this::deleteInBackground);
      } catch (RejectedExecutionException _) {
        // The node is shutting down.
      }
    };
  }

  /** Whether {@link #holdSegments} is in effect. Thread-safe. */
  public boolean isHeld() {
    return pins.isHeld();
  }

  /** Whether dropped segments are being kept although the disk is at its reserve. Thread-safe. */
  public boolean withholdsNeededSpace() {
    return keepsDropped && diskIsShort.getAsBoolean();
  }

  /** Opens a file of a pinned checkpoint. Thread-safe. */
  public CheckpointReader open(long index, String file, long position) throws IOException {
    return pins.open(index, file, position);
  }

  /** Waits for a running checkpoint. No later one accesses the partitions. */
  public synchronized void close() {
    closed = true;
  }

  private record Job(
      TermIndexed at,
      long timeMillis,
      long startNanos,
      long appliedBytes,
      boolean dropped,
      List<Captured> partitions) {}

  private Job capture(TermIndexed applied, long appliedBytes) throws IOException {
    long startNanos = System.nanoTime();
    keyed.checkpoint(store.prepare(applied.index()).resolve(STATE));
    captured = applied;
    capturedBytes = appliedBytes;
    capturedOffsetWrites = keyed.offsetWrites();
    capturedMillis = clock.millis();
    boolean dropped = partitions.hasDropped();
    return new Job(
        applied, capturedMillis, startNanos, appliedBytes, dropped, partitions.capture());
  }

  private void finishInBackground(Job job) {
    try {
      finish(job);
    } catch (IOException | RuntimeException | Error e) {
      // Never retry a failed fsync: the retry may report success although data was lost.
      fatal.fatal("checkpoint of raft group " + name + " failed: " + e, e);
    } finally {
      running = false;
    }
  }

  /** Synchronized because the final checkpoint may start while another is being written. */
  private synchronized void finish(Job job) throws IOException {
    long index = job.at.index();
    if (closed || index <= latest.index()) {
      return;
    }
    partitions.force(job.partitions);
    store.commit(
        index,
        new CheckpointManifest(
            job.at.term(),
            index,
            job.timeMillis,
            job.partitions.stream().map(Captured::manifest).toList()));
    latest = job.at;
    latestMillis = job.timeMillis;
    totals =
        new CheckpointTotals(
            totals.count() + 1, totals.nanos() + System.nanoTime() - job.startNanos);
    logRetention.add(job.at, job.timeMillis, job.appliedBytes);
    pendingCleanup = job;
    deleteObsolete();
    if (pendingCleanup != null && job.dropped) {
      keepsDropped = true;
    }
    copied.dropIncoming(index);
  }

  private void deleteInBackground() {
    try {
      deleteObsolete();
    } catch (IOException | RuntimeException e) {
      fatal.fatal("raft group " + name + " cannot delete its old files: " + e, e);
    }
  }

  /** Deletes what only checkpoints before the newest one need, unless it is pinned or held. */
  private synchronized void deleteObsolete() throws IOException {
    Job job = pendingCleanup;
    if (!closed && job != null) {
      pins.deleteUnlessPinned(() -> {
        partitions.deleteRetired(job.partitions, job.at.index());
        store.deleteOlderThan(job.at.index());
        pendingCleanup = null;
        keepsDropped = false;
      });
    }
  }
}

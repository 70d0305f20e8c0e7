package dev.funes.replication.scrub;

import dev.funes.cluster.PartitionId;
import dev.funes.concurrent.Pacer;
import dev.funes.concurrent.TaskFailures;
import dev.funes.log.LogScrub;
import dev.funes.log.PartitionLog;
import dev.funes.raft.FatalHandler;
import dev.funes.replication.ScrubLimits;
import dev.funes.replication.apply.DataGroupState;
import dev.funes.replication.apply.SegmentId;
import dev.funes.replication.disk.LocalPartitions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically verifies every segment of a node, on one thread and at a limited rate, and repairs
 * corruption. Segments that readers report as corrupt are checked first.
 *
 * <p>The first periodic pass reads only the segments found at startup. Newer data is unlikely to be
 * corrupt yet, and reading it with direct I/O slows down writers.
 *
 * <p>Thread-safe.
 */
public final class Scrubber implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

  /**
   * Delays the first pass past the startup load, but briefly, so that a node that restarts often is
   * still scrubbed.
   */
  private static final long FIRST_MILLIS_MAX = 60_000;

  private static final long PAUSE_MILLIS_MIN = 100;
  private static final long POLL_MILLIS = 1_000;
  private static final long MISSING_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long CLOSE_MILLIS_MAX = 2_000;

  private record Task(PartitionId partition, PartitionLog log, long baseOffset) {
    SegmentId segmentId() {
      return new SegmentId(partition, baseOffset);
    }
  }

  private final Supplier<Collection<DataGroupState>> groups;
  private final ScrubLimits limits;
  private final Pacer pace;
  private final SegmentRepairer repairer;
  private final FatalHandler fatal;
  private final Thread thread;
  private final Queue<Task> suspects = new ConcurrentLinkedQueue<>();
  private final Set<SegmentId> suspected = ConcurrentHashMap.newKeySet();
  private final Set<Task> postponed = new HashSet<>(); // scrubber thread only
  private final AtomicBoolean passRequested = new AtomicBoolean();
  private final Semaphore wakeUps = new Semaphore(0);
  private volatile boolean running;
  private volatile long passDoneBytes;
  private volatile long passTotalBytes;
  private final AtomicLong passes = new AtomicLong();
  private long missingPolledNanos = System.nanoTime();

  /**
   * Creates a scrubber that does nothing before {@link #begin}.
   *
   * @param directory for temporary files, on the same file system as the segments
   * @param fatal is called if a repaired file cannot be fsynced
   */
  public Scrubber(
      String name,
      Supplier<Collection<DataGroupState>> groups,
      ScrubLimits limits,
      Path directory,
      FatalHandler fatal) {
    this.groups = groups;
    this.limits = limits;
    this.pace = new Pacer(limits.bytesPerSecond(), Duration.ZERO);
    this.repairer = new SegmentRepairer(directory, pace);
    this.fatal = fatal;
    this.thread = Thread.ofPlatform().daemon().name("funes-scrub-" + name).unstarted(this::run);
  }

  /** Starts the scrubber's thread. Call it once. */
  public void begin(ReplicaBatches others) {
    repairer.repairFrom(others);
    thread.start();
  }

  /** Requests a full pass. If one is running, another follows it. */
  public void startNow() {
    passRequested.set(true);
    wakeUps.release();
  }

  /** Queues a check of the segment in which a reader found corruption. Thread-safe and cheap. */
  public void suspect(PartitionId partition, PartitionLog log, long offset) {
    long base = new LogScrub(log).segmentOf(offset);
    Task task = new Task(partition, log, base);
    if (base >= 0 && suspected.add(task.segmentId())) {
      suspects.add(task);
      wakeUps.release();
    }
  }

  public ScrubStatus status() {
    return repairer.status(
        running || passRequested.get(),
        passDoneBytes,
        Math.max(passTotalBytes, passDoneBytes),
        passes.get());
  }

  private void run() {
    try {
      long untilPass = Math.min(limits.intervalMillis(), FIRST_MILLIS_MAX);
      while (true) {
        untilPass -= awaitWork(untilPass > 0 ? Math.min(untilPass, POLL_MILLIS) : POLL_MILLIS);
        try {
          checkSuspects();
          if (passRequested.get() || (limits.intervalMillis() > 0 && untilPass <= 0)) {
            untilPass = limits.intervalMillis(); // A failed pass is not repeated at once.
            pass();
          }
        } catch (UncheckedIOException e) {
          throw e;
        } catch (RuntimeException | Error e) {
          running = false;
          TaskFailures.report("scrub segments", e);
        }
      }
    } catch (InterruptedException e) {
      LOG.debug("the node is shutting down", e);
    } catch (UncheckedIOException e) {
      fatal.fatal("a repaired segment could not be made durable: " + e.getMessage(), e);
    }
  }

  /** Returns how many milliseconds it has waited. */
  private long awaitWork(long millisMax) throws InterruptedException {
    long startNanos = System.nanoTime();
    var _ = wakeUps.tryAcquire(millisMax, TimeUnit.MILLISECONDS);
    wakeUps.drainPermits();
    pace.sleepMillis(
        PAUSE_MILLIS_MIN - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
  }

  private void pass() throws InterruptedException {
    List<Task> tasks = tasks(passRequested.get() || passes.get() > 0);
    long total = 0;
    for (Task task : tasks) {
      total += new LogScrub(task.log).bytes(task.baseOffset);
    }
    passDoneBytes = 0;
    passTotalBytes = total;
    running = true;
    passRequested.set(false);
    ScrubStatus before = status();
    LOG.info("scrub started: {} segments, {} bytes", tasks.size(), total);
    long done = 0;
    for (Task task : tasks) {
      checkSuspects();
      checkAndRepair(task, true);
      done += new LogScrub(task.log).bytes(task.baseOffset);
      passDoneBytes = done;
    }
    passes.incrementAndGet();
    running = false;
    ScrubStatus after = status();
    LOG.info(
        "scrub finished: {} corrupt batches found, {} repaired, {} segments still corrupt",
        after.corruptBatches() - before.corruptBatches(),
        after.repairedBatches() - before.repairedBatches(),
        after.damagedSegments());
  }

  /** Shuffles the segments, so that a node that never completes a pass eventually checks all. */
  private List<Task> tasks(boolean everything) {
    List<Task> tasks = new ArrayList<>();
    for (DataGroupState group : groups.get()) {
      for (LocalPartitions.Partition partition : group.partitions().all()) {
        LogScrub scrub = new LogScrub(partition.log());
        for (long base : everything ? scrub.segments() : scrub.initialSegments()) {
          tasks.add(new Task(partition.id(), partition.log(), base));
        }
      }
    }
    Collections.shuffle(tasks);
    return tasks;
  }

  private void suspectMissing() {
    if (System.nanoTime() - missingPolledNanos < MISSING_NANOS) {
      return;
    }
    missingPolledNanos = System.nanoTime();
    for (DataGroupState group : groups.get()) {
      group
          .data()
          .missing()
          .takeSettled(partition -> !group.awaitsCatchUp(partition))
          .forEach((first, lastOffset) -> suspectRange(group, first, lastOffset));
    }
  }

  private void suspectRange(DataGroupState group, SegmentId first, long lastOffset) {
    PartitionLog log = group.partitions().log(first.partition());
    if (log == null) {
      return;
    }
    for (long base : new LogScrub(log).segments()) {
      if (base >= first.baseOffset() && base <= lastOffset) {
        suspect(first.partition(), log, base);
      }
    }
  }

  private void checkSuspects() throws InterruptedException {
    suspectMissing();
    resumePostponed();
    repairer.retainPartitions(this::exists);
    for (SegmentRepairer.Target due : repairer.due()) {
      checkAndRepair(new Task(due.partition(), due.log(), due.baseOffset()), false);
    }
    for (Task task = suspects.poll(); task != null; task = suspects.poll()) {
      suspected.remove(task.segmentId());
      checkAndRepair(task, false);
    }
  }

  private void resumePostponed() {
    for (Task task : List.copyOf(postponed)) {
      if (!awaitsCatchUp(task.partition)) {
        postponed.remove(task);
        if (exists(task.partition) && suspected.add(task.segmentId())) {
          suspects.add(task);
        }
      }
    }
  }

  /** Returns true, and keeps the task for later, if catching up may still heal its segment. */
  private boolean postpone(Task task) {
    boolean waits = awaitsCatchUp(task.partition);
    if (waits) {
      postponed.add(task);
    }
    return waits;
  }

  private boolean awaitsCatchUp(PartitionId partition) {
    return groups.get().stream()
        .anyMatch(
            group -> group.partitions().log(partition) != null && group.awaitsCatchUp(partition));
  }

  private boolean exists(PartitionId partition) {
    return groups.get().stream().anyMatch(group -> group.partitions().log(partition) != null);
  }

  private void checkAndRepair(Task task, boolean fromDisk) throws InterruptedException {
    var target = new SegmentRepairer.Target(task.partition, task.log, task.baseOffset);
    try {
      repairer.checkAndRepair(target, fromDisk, () -> postpone(task));
    } catch (IOException e) {
      repairer.unreadable(target, e);
    } catch (IllegalStateException e) {
      LOG.debug("a segment of partition {} was removed during the scrub", task.partition, e);
    }
  }

  /** Cancels the running check and waits briefly for the thread to end. */
  @Override
  public void close() {
    pace.close();
    wakeUps.release();
    try {
      thread.join(CLOSE_MILLIS_MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

package dev.funes.replication.checkpoint;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Backoff;
import dev.funes.concurrent.Pacer;
import dev.funes.raft.TermIndexed;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.replication.disk.FsyncFailedException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies checkpoints of one Raft group from its leader, one at a time and each on a new thread. A
 * copy reuses the data of an interrupted one.
 *
 * <p>The Raft group installs a copy some time after it completes. If the leader requests another
 * copy before that, it waits, because it would change the same files.
 */
public final class CheckpointCopies implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(CheckpointCopies.class);
  private static final Backoff RETRY_MILLIS = new Backoff(500, 15_000);

  /** Makes one copy. */
  @FunctionalInterface
  public interface Job {
    /** Returns null if the other node has no usable checkpoint. */
    @Nullable TermIndexed copy(RemoteCheckpoints remote, Running running) throws IOException;
  }

  /** Thrown if the copy would use the disk reserve. */
  static final class DiskFullException extends IOException {
    private static final long serialVersionUID = 1;

    DiskFullException(String message) {
      super(message);
    }
  }

  /** A copy in progress. */
  public static final class Running {
    private final NodeId from;
    private final Pacer pacer;
    private final Supplier<DiskReserve.State> disk;
    private final CompletableFuture<@Nullable TermIndexed> done = new CompletableFuture<>();
    private final AtomicLong doneBytes = new AtomicLong();
    private volatile long totalBytes;
    private volatile boolean cancelled;

    Running(NodeId from, Pacer pacer, Supplier<DiskReserve.State> disk) {
      this.from = from;
      this.disk = disk;
      this.pacer = pacer;
    }

    public NodeId from() {
      return from;
    }

    public void total(long bytes) {
      totalBytes = bytes;
    }

    /** Counts downloaded or reused bytes. A negative value retracts bytes that proved corrupt. */
    void addProgress(long bytes) {
      doneBytes.addAndGet(bytes);
    }

    /** Checks for cancellation and disk space, and throttles. Call it before writing the bytes. */
    public void receive(int bytes) throws IOException {
      requireNotCancelled();
      if (disk.get().isShort()) {
        throw new DiskFullException("free disk space on this node is below the reserve");
      }
      try {
        pacer.spent(bytes);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        InterruptedIOException interrupted = new InterruptedIOException("interrupted");
        interrupted.initCause(e);
        throw interrupted;
      }
      addProgress(bytes);
    }

    /** Throws unless this many bytes fit on the disk without using the reserve. */
    void requireDiskSpace(long bytes) throws IOException {
      DiskReserve.State current = disk.get();
      long availableBytes = current.freeBytes() - current.reserveBytes();
      if (bytes > availableBytes) {
        throw new DiskFullException(
            "the copy needs %d more bytes, but this node has only %d bytes free above its disk reserve"
                .formatted(bytes, Math.max(0, availableBytes)));
      }
    }

    void requireNotCancelled() throws IOException {
      if (cancelled) {
        throw new IOException(
            "node " + from + " is no longer the leader, or this node is shutting down");
      }
    }
  }

  private final RaftGroupId group;
  private final CatchUp catchUp;
  private @Nullable Running running; // This field and those below are guarded by this.
  private @Nullable Thread thread;
  private int failures;
  private boolean installPending; // A copy is complete but not installed yet.
  private boolean closed;

  public CheckpointCopies(RaftGroupId group, CatchUp catchUp) {
    this.group = group;
    this.catchUp = catchUp;
  }

  /**
   * Starts a copy and cancels any running one. The future completes on the copy's thread, or
   * immediately on cancellation.
   */
  public synchronized CompletableFuture<@Nullable TermIndexed> start(NodeId from, Job job) {
    cancel("superseded by a newer copy");
    if (closed) {
      return CompletableFuture.failedFuture(new IOException("this node is shutting down"));
    }
    Running next = new Running(from, catchUp.pacer(), catchUp.disk());
    var _ = next.done.whenComplete((copied, _) -> catchUp.copyEnded(copied != null));
    Thread former = thread;
    running = next;
    thread =
        Thread.ofPlatform()
            .daemon()
            .name("funes-catch-up-" + group)
            .start(() -> run(next, job, former));
    return next.done;
  }

  /** Cancels a copy from a former leader, because Ratis no longer accepts it. */
  public synchronized void leaderChanged(NodeId leader) {
    Running current = running;
    if (current != null && !current.from.equals(leader)) {
      cancel("node " + current.from + " is no longer the leader");
    }
  }

  /** Signals that the Raft group has installed the last copy. */
  public synchronized void installed() {
    installPending = false;
    notifyAll();
  }

  private synchronized void awaitInstalled() throws InterruptedIOException {
    try {
      while (installPending) {
        wait();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("cancelled before the copy started");
    }
  }

  /** Returns null if no copy is running. */
  public synchronized @Nullable CopyProgress progress() {
    Running current = running;
    return current == null
        ? null
        : new CopyProgress(current.from, current.doneBytes.get(), current.totalBytes);
  }

  /** Cancels the copy and waits for its thread, so that no write follows. */
  @Override
  public void close() {
    Thread last;
    synchronized (this) {
      closed = true;
      cancel("this node is shutting down");
      last = thread;
    }
    join(last);
  }

  private void cancel(String why) {
    Running current = running;
    if (current != null) {
      running = null;
      current.cancelled = true;
      if (thread != null) {
        thread.interrupt();
      }
      // Completing under the lock is safe: the callback in Ratis only records the failure.
      current.done.completeExceptionally(new IOException(why));
    }
  }

  private void run(Running current, Job job, @Nullable Thread former) {
    join(former);
    try {
      awaitInstalled();
      current.requireNotCancelled();
      LOG.info("raft group {}: copying a checkpoint from node {}", group, current.from);
      TermIndexed copied = job.copy(catchUp.remote(), current);
      LOG.info(
          "raft group {}: {}",
          group,
          copied == null
              ? "node " + current.from + " has no usable checkpoint"
              : "copied the checkpoint of index " + copied.index() + " from node " + current.from);
      ended(current, true, copied != null);
      current.done.complete(copied);
    } catch (IOException | RuntimeException e) {
      failed(current, e);
    } catch (Error e) {
      ended(current, false, false);
      current.done.completeExceptionally(e);
      throw e;
    }
  }

  /** Reports a failure after an exponential backoff, because the leader retries immediately. */
  private void failed(Running current, Exception failure) {
    if (failure instanceof FsyncFailedException) {
      catchUp.fatal().fatal("raft group " + group + ": " + failure.getMessage(), failure);
    } else if (!current.cancelled) {
      LOG.warn(
          "raft group {}: copying a checkpoint from node {} failed and will be retried: {}",
          group,
          current.from,
          failure.toString());
      try {
        Thread.sleep(retryMillis());
      } catch (InterruptedException e) {
        LOG.debug("retry backoff interrupted", e);
      }
    }
    ended(current, false, false);
    current.done.completeExceptionally(failure);
  }

  private synchronized long retryMillis() {
    return RETRY_MILLIS.afterFailures(++failures);
  }

  private synchronized void ended(Running current, boolean succeeded, boolean needsInstall) {
    if (succeeded) {
      failures = 0;
    }
    if (current.equals(running)) {
      running = null;
      installPending = needsInstall; // A cancelled copy is never installed.
    }
  }

  private static void join(@Nullable Thread thread) {
    boolean interrupted = false;
    while (thread != null && thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}

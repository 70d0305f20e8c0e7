package dev.funes.replication.data;

import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Scheduler;
import dev.funes.raft.FatalHandler;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.state.KeyedState;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Polls the free space of the data and Raft log disks. It has its own thread, because the calls can
 * hang on a failing disk. While space is low, it triggers frequent checkpoints, because only a
 * checkpoint frees trimmed, dropped or purged data.
 */
public final class DiskWatch implements AutoCloseable {

  private static final long POLL_MILLIS = 1_000;
  private static final long FAILURES_MILLIS = 500;
  private static final int POLLS_PER_CHECKPOINT = 4;

  private final DiskReserve reserve;
  private final Scheduler thread;
  private volatile Supplier<Collection<DataGroup>> groups = List::of;
  private int lowSpacePolls; // Polling thread only.

  private DiskWatch(ReplicaConfig config, Path raftDirectory) throws IOException {
    this.reserve =
        new DiskReserve(
            config.self(),
            new FullerOf(
                Files.getFileStore(existing(config.data())),
                Files.getFileStore(existing(raftDirectory))),
            config.limits().diskReserveBytes(),
            () -> sum(DataGroup::pendingBytes),
            () -> sum(group -> readIfOpen(group, KeyedState::unwrittenBytes)),
            System::nanoTime);
    this.thread = new Scheduler("funes-upkeep-disk-" + config.self());
  }

  public static DiskWatch of(ReplicaConfig config, Path raftDirectory) throws IOException {
    return new DiskWatch(config, raftDirectory);
  }

  /**
   * Starts polling.
   *
   * @param present returns the node's current data Raft groups
   * @param triggerCheckpoint requests a checkpoint of a Raft group
   * @param fatal is called if a background write of the keyed state fails
   */
  public void begin(
      Supplier<Collection<DataGroup>> present,
      Consumer<RaftGroupId> triggerCheckpoint,
      FatalHandler fatal) {
    groups = present;
    thread.every("check background writes", FAILURES_MILLIS, () -> checkForFailures(fatal));
    thread.every("check disk space", POLL_MILLIS, () -> poll(triggerCheckpoint));
  }

  private void poll(Consumer<RaftGroupId> triggerCheckpoint) {
    reserve.poll();
    if (!isShort()) {
      lowSpacePolls = 0;
    } else if (lowSpacePolls++ % POLLS_PER_CHECKPOINT == 0) {
      groups.get().forEach(group -> triggerCheckpoint.accept(group.id()));
    }
  }

  private void checkForFailures(FatalHandler fatal) {
    for (DataGroup group : groups.get()) {
      if (readIfOpen(group, KeyedState::backgroundFailures) > 0) {
        fatal.fatal(
            "the keyed state of raft group "
                + group.id()
                + " could not be written in the background",
            null);
      }
    }
  }

  public DiskReserve reserve() {
    return reserve;
  }

  boolean isShort() {
    return reserve.own().isShort();
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }

  private long sum(ToLongFunction<DataGroup> bytes) {
    return groups.get().stream().mapToLong(bytes).sum();
  }

  /** Returns 0 for a Raft group whose state is closed. */
  private static long readIfOpen(DataGroup group, ToLongFunction<KeyedState> metric) {
    try {
      return metric.applyAsLong(group.state());
    } catch (IllegalStateException closed) {
      return 0;
    }
  }

  private static Path existing(Path data) {
    Path ancestor = data.toAbsolutePath();
    while (!Files.exists(ancestor) && ancestor.getParent() != null) {
      ancestor = ancestor.getParent();
    }
    return ancestor;
  }

  /** Reports the fuller file system, because records go to both. They may be the same. */
  private record FullerOf(FileStore data, FileStore raftLogs) implements DiskReserve.FileSystem {
    @Override
    public long usableBytes() throws IOException {
      return Math.min(data.getUsableSpace(), raftLogs.getUsableSpace());
    }

    @Override
    public long totalBytes() throws IOException {
      return Math.min(data.getTotalSpace(), raftLogs.getTotalSpace());
    }
  }
}

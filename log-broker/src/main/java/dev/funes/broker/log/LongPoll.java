package dev.funes.broker.log;

import dev.funes.broker.FetchPoll;
import dev.funes.broker.FetchResult;
import dev.funes.broker.PollSpec;
import dev.funes.broker.quota.FetchBytes;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.CoalescingTask;
import dev.funes.replication.node.Replica;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Waits until its partitions have enough records, and then reads them. An append wakes the poll,
 * which checks only that partition. It holds no batches while it waits.
 *
 * <p>Any thread may wake it. It runs on the fetch executor, on one thread at a time, because
 * reading a segment can wait for the disk.
 */
final class LongPoll implements FetchPoll {
  private final Replica replica;
  private final FetchContext context;
  private final PollSpec spec;
  private final Function<RaftGroupId, CompletableFuture<Boolean>> readBarrier;
  private final CompletableFuture<List<FetchResult>> results = new CompletableFuture<>();
  private final CompletableFuture<Boolean> deadline = new CompletableFuture<>();
  private final CoalescingTask task;
  private final AtomicBoolean allChanged = new AtomicBoolean();
  private final Set<PolledPartition> changed = ConcurrentHashMap.newKeySet();
  private final Queue<FileChannel> files = new ConcurrentLinkedQueue<>();
  private volatile boolean closed;
  private volatile long topicIdMax = Long.MAX_VALUE; // No partition has a newer topic.
  private long heldBytes; // Guarded by this.

  // Only the running thread uses these.
  private final List<PolledPartition> partitions = new ArrayList<>();
  private final Map<PolledPartition, CompletableFuture<Boolean>> unconfirmed = new HashMap<>();
  private boolean opened;
  private boolean ended; // Deferred results complete later.
  private boolean timerStarted;
  private boolean deferred; // A large batch was left out.
  private long availableBytes;

  /**
   * @param readBarrier completes with false if the barrier failed
   */
  LongPoll(
      Replica replica,
      FetchContext context,
      PollSpec spec,
      Function<RaftGroupId, CompletableFuture<Boolean>> readBarrier) {
    this.replica = replica;
    this.context = context;
    this.spec = spec;
    this.readBarrier = readBarrier;
    this.task =
        new CoalescingTask(
            "fetch poll", context.executor(), CoalescingTask.NEVER_YIELD, this::poll, this::fail);
  }

  @Override
  public CompletableFuture<List<FetchResult>> results() {
    return results;
  }

  @Override
  public void close() {
    closed = true;
    hold(0);
    wake();
  }

  /** Checks every partition. */
  void recheckAll() {
    allChanged.set(true);
    wake();
  }

  void partitionChanged(PartitionId partition) {
    if (partition.topicId() <= topicIdMax) {
      recheckAll();
    }
  }

  private void onAppend(PolledPartition partition) {
    if (changed.add(partition)) {
      wake();
    }
  }

  private void wake() {
    if (!results.isDone()) {
      task.wake();
    }
  }

  /** Always returns false, because only a wake-up can make the poll ready. */
  private boolean poll() {
    if (!ended && isReady()) {
      respond();
    }
    return false;
  }

  private void respond() {
    ended = true;
    List<FetchResult> read = read();
    stopListening();
    if (deferred) {
      // The client asks again at once.
      var _ = results.completeOnTimeout(read, FetchBytes.LARGE_RETRY_MILLIS, TimeUnit.MILLISECONDS);
    } else {
      results.complete(read);
    }
  }

  private void fail(Throwable failure) {
    ended = true;
    try {
      stopListening();
      closeFiles();
    } finally {
      results.completeExceptionally(failure);
    }
  }

  private boolean isReady() {
    if (!opened) {
      open();
    }
    if (!confirm()) {
      return false;
    }
    if (closed || deadline.isDone() || spec.waitMillisMax() == 0 || hasEnough()) {
      return true;
    }
    if (!timerStarted) {
      timerStarted = true;
      topicIdMax = replica.view().lastTopicId();
      var _ =
          deadline
              .completeOnTimeout(true, spec.waitMillisMax(), TimeUnit.MILLISECONDS)
              .thenAccept(expired -> {
                if (expired) {
                  wake();
                }
              });
    }
    return false;
  }

  private void open() {
    opened = true;
    Map<RaftGroupId, CompletableFuture<Boolean>> barriers = new HashMap<>();
    for (PollSpec.Partition each : spec.partitions()) {
      PolledPartition partition = new PolledPartition(replica, each, spec, this::onAppend);
      partitions.add(partition);
      RaftGroupId group = partition.open();
      if (group != null) {
        unconfirmed.put(partition, barriers.computeIfAbsent(group, readBarrier));
      }
    }
    for (CompletableFuture<Boolean> barrier : barriers.values()) {
      var _ = barrier.thenRun(this::wake);
    }
  }

  /** A consumer resets its position when it is out of range, so that result must be certain. */
  private boolean confirm() {
    if (!unconfirmed.values().stream().allMatch(CompletableFuture::isDone)) {
      return false;
    }
    unconfirmed.forEach((partition, barrier) -> partition.reopen(barrier.join()));
    unconfirmed.clear();
    return true;
  }

  private boolean hasEnough() {
    for (PolledPartition partition : allChanged.getAndSet(false) ? partitions : changed) {
      changed.remove(partition);
      availableBytes += partition.check();
      if (partition.isComplete() || availableBytes >= spec.bytesMin()) {
        return true;
      }
    }
    return partitions.isEmpty();
  }

  private List<FetchResult> read() {
    List<FetchResult> read = new ArrayList<>(partitions.size());
    int bytesMax = context.bytes().chunkBytesMax(spec.bytesMax());
    int bytes = 0;
    for (PolledPartition partition : partitions) {
      int before = bytes;
      FetchResult result =
          closed || context.bytes().isExhausted()
              ? partition.withoutBatches()
              : partition.read(bytesMax - bytes, bytes == 0, this::admits);
      if (result.content() instanceof FetchResult.Batches(var batches)) {
        bytes += batches.remaining();
      } else if (result.content() instanceof FetchResult.FileBatches batches) {
        bytes += batches.sizeBytes();
        files.add(batches.file());
      }
      read.add(result);
      if (bytes > before) {
        hold(bytes); // The next read may wait for the disk, while other polls run.
      }
    }
    return read;
  }

  private boolean admits(int batchBytes) {
    boolean admitted = context.bytes().admits(batchBytes);
    deferred |= !admitted;
    return admitted;
  }

  private synchronized void hold(long bytes) {
    context.bytes().released(heldBytes);
    context.bytes().countPolled((closed ? 0 : bytes) - heldBytes);
    heldBytes = closed ? 0 : bytes;
    context.bytes().stalled(heldBytes);
    if (closed) {
      closeFiles();
    }
  }

  private void closeFiles() {
    for (FileChannel file = files.poll(); file != null; file = files.poll()) {
      try {
        file.close();
      } catch (IOException e) {
        // The file was only read, so nothing is lost.
      }
    }
  }

  private void stopListening() {
    deadline.complete(false); // Cancels the timer.
    partitions.forEach(PolledPartition::close);
  }
}

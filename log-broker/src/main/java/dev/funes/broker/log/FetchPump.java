package dev.funes.broker.log;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.FetchRange;
import dev.funes.broker.FetchResult;
import dev.funes.broker.FetchSink;
import dev.funes.broker.PeerClient.RemoteFetch;
import dev.funes.broker.quota.ConnectionThrottle;
import dev.funes.broker.quota.FetchBytes;
import dev.funes.broker.quota.LargeRequests;
import dev.funes.broker.select.TermQuery;
import dev.funes.broker.select.TimeSkipper;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.concurrent.CoalescingTask;
import dev.funes.filter.Filter;
import dev.funes.record.TimeWindow;
import dev.funes.replication.node.Replica;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the results of a fetch, taking its partitions in turn, while the client reads them. It then
 * sleeps until a log grows, the client is ready again or within its quota again, or another node
 * sends a result.
 *
 * <p>Any thread may call {@link #wake()}. The pump runs on the executor, on one thread at a time.
 */
final class FetchPump implements Consumer<PartitionId> {
  /**
   * The size and format of the results.
   *
   * @param filter selects decoded records; null selects all
   * @param query rules records out before the filter does; null rules out none
   */
  record ResultFormat(
      int responseBytesMax,
      boolean decoded,
      @Nullable Filter filter,
      @Nullable TermQuery query,
      TimeWindow times) {
    boolean isSelective() {
      return filter != null || query != null || !times.isAll();
    }
  }

  private record Sources(
      List<FetchResult> known, List<PartitionReader> local, List<RemoteFetch> remote) {}

  /** Opens one fetch for several partitions on another node, or returns null if that fails. */
  @FunctionalInterface
  interface RemoteOpener {
    @Nullable RemoteFetch open(NodeId node, List<FetchRange> partitions);
  }

  /** After this many rounds, the pump yields its thread to other streams. */
  private static final int ROUNDS_MAX = 8;

  /**
   * Limits a round of a filtered fetch. The next round starts with the partitions that it skipped.
   */
  private static final long ROUND_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * Sending resumes at this many unsent bytes, which keep the connection busy until the pump runs.
   */
  private static final int UNSENT_BYTES_MAX = 256 << 10;

  private final Replica replica;
  private final FetchSink sink;
  private final FetchBytes buffered;
  private final ConnectionThrottle throttle;
  private final ResultFormat format;
  private final FetchContext context;
  private final CoalescingTask task;
  private final AtomicBoolean retryPending = new AtomicBoolean();
  private final Runnable wake = this::wake;
  private final AtomicReference<@Nullable Sources> pendingSources = new AtomicReference<>();

  private volatile boolean cancelled;
  private volatile long topicIdMax = Long.MAX_VALUE; // No reader has a newer topic.
  private volatile RemoteOpener remoteOpener = (_, _) -> null;

  // Only the running pump uses the following fields.
  private final Queue<FetchResult> ready = new ArrayDeque<>();
  private final List<PartitionReader> readers = new ArrayList<>();
  private final List<RemoteFetch> proxies = new ArrayList<>();
  private final Map<NodeId, List<FetchRange>> moved = new HashMap<>();
  private CompletableFuture<Void> withinQuota = CompletableFuture.completedFuture(null);
  private boolean proxiesFirst;
  private boolean started;
  private boolean ended;

  /** The bytes that are counted as buffered while the client is not ready; otherwise 0. */
  private long stalledBytes;

  FetchPump(
      Replica replica,
      FetchSink sink,
      FetchContext context,
      ConnectionThrottle throttle,
      ResultFormat format) {
    this.replica = replica;
    this.sink = sink;
    this.buffered = context.bytes();
    this.throttle = throttle;
    this.format = format;
    this.context = context;
    Executor unfiltered = format.isSelective() ? context.selectExecutor() : context.executor();
    Executor executor = format.filter == null ? unfiltered : context.filterExecutor();
    int roundsMax = format.isSelective() ? 1 : ROUNDS_MAX;
    this.task = new CoalescingTask("fetch", executor, roundsMax, this::pump, this::fail);
  }

  /** Returns what selects the records for one reader of a partition. */
  RecordSelection newSelection(PartitionId partition) {
    return new RecordSelection(
        format.filter,
        format.query == null ? null : context.blockFilters().skipper(partition, format.query),
        format.times.isAll()
            ? null
            : new TimeSkipper(context.timeBounds(), partition, format.times));
  }

  int unsentBytesMax() {
    return Math.min(format.responseBytesMax, UNSENT_BYTES_MAX);
  }

  void cancel() {
    cancelled = true;
    wake();
  }

  /** Returns the listener with which partitions wake this pump. */
  Runnable waker() {
    return wake;
  }

  /**
   * Starts sending, beginning with the known results.
   *
   * @param opener opens fetches for partitions that must continue on another node
   */
  void start(
      List<FetchResult> known,
      List<PartitionReader> local,
      List<RemoteFetch> remote,
      RemoteOpener opener) {
    remoteOpener = opener;
    topicIdMax = replica.view().lastTopicId();
    pendingSources.set(new Sources(known, local, remote));
    wake();
  }

  /** Called when a local partition is created or removed. */
  @Override
  public void accept(PartitionId partition) {
    if (partition.topicId() <= topicIdMax) {
      wake();
    }
  }

  void wake() {
    task.wake();
  }

  /** Returns true if another round should follow. */
  private boolean pump() {
    begin();
    if (cancelled) {
      close();
    }
    return started && !ended && !cancelled && sink.isReady() && sendRound();
  }

  private void fail(Throwable failure) {
    if (!cancelled) {
      cancel(); // The next step closes the sources, even if the sink throws again.
      sink.fail(BrokerErrors.fromReported(failure));
    }
  }

  private void begin() {
    Sources sources = pendingSources.getAndSet(null);
    if (sources != null) {
      ready.addAll(sources.known);
      readers.addAll(sources.local);
      proxies.addAll(sources.remote);
      // A log on a disk that hangs wakes no reader.
      replica.monitor().health().addListener(wake);
      started = true;
      awaitQuota();
    }
  }

  /** Sends one chunk from each source that has one. Returns true if another round should follow. */
  private boolean sendRound() {
    release();
    boolean sent = sendReady();
    // Alternate, or a slow client would get only local or only remote partitions.
    proxiesFirst = !proxiesFirst;
    sent |= proxiesFirst ? sendProxies() : sendLocal();
    sent |= proxiesFirst ? sendLocal() : sendProxies();
    followMoved();
    if (readers.isEmpty() && proxies.isEmpty() && ready.isEmpty() && !cancelled) {
      close();
      sink.complete();
    }
    return (sent || !ready.isEmpty()) && !ended && withinQuota.isDone();
  }

  private boolean sendProxies() {
    boolean sent = false;
    int stayed = 0;
    for (Iterator<RemoteFetch> each = proxies.iterator(); each.hasNext() && canSend(); ) {
      RemoteFetch proxy = each.next();
      sent |= send(proxy.next());
      if (proxy.isDone()) {
        each.remove();
      } else {
        stayed++;
      }
    }
    if (stayed < proxies.size()) {
      Collections.rotate(proxies, -stayed);
    }
    return sent;
  }

  /**
   * Continues moved partitions with one stream per node, because a connection's streams are
   * limited.
   */
  private void followMoved() {
    moved.forEach((node, partitions) -> {
      RemoteFetch proxy = remoteOpener.open(node, partitions);
      if (proxy != null) {
        proxies.add(proxy);
      } else {
        partitions.forEach(each -> ready.add(FetchResult.failed(each, PartitionReader.MOVED)));
      }
    });
    moved.clear();
  }

  private boolean sendLocal() {
    boolean sent = false;
    int stayed = 0;
    long started = System.nanoTime();
    for (Iterator<PartitionReader> each = readers.iterator(); each.hasNext() && canSend(); ) {
      PartitionReader reader = each.next();
      int bytesMax = buffered.chunkBytesMax(throttle.responseBytesMax(format.responseBytesMax));
      sent |= send(reader.next(bytesMax, format.decoded, this::admits));
      if (reader.isDone()) {
        each.remove();
        PartitionReader.Remainder remainder = reader.remainder();
        if (remainder != null) {
          moved
              .computeIfAbsent(remainder.node(), _ -> new ArrayList<>())
              .add(remainder.partition());
        }
      } else {
        stayed++;
      }
      if (format.isSelective() && System.nanoTime() - started > ROUND_NANOS_MAX) {
        break;
      }
    }
    if (stayed < readers.size()) {
      Collections.rotate(readers, -stayed);
    }
    return sent;
  }

  /** A large batch that must wait wakes the pump again. */
  private boolean admits(int bytes) {
    boolean admitted = buffered.of(sink.isSpooled()).admits(bytes);
    if (!admitted && retryPending.compareAndSet(false, true)) {
      CompletableFuture.delayedExecutor(FetchBytes.LARGE_RETRY_MILLIS, TimeUnit.MILLISECONDS)
          .execute(() -> {
            retryPending.set(false);
            wake();
          });
    }
    return admitted;
  }

  private boolean sendReady() {
    boolean sent = false;
    while (canSend() && send(ready.poll())) {
      sent = true;
    }
    return sent;
  }

  private boolean canSend() {
    return sink.isReady() && !cancelled && withinQuota.isDone();
  }

  private boolean send(@Nullable FetchResult response) {
    if (response == null) {
      return false;
    }
    int bytes = sink.send(response);
    throttle.charge(bytes);
    awaitQuota();
    if (!sink.isReady()) {
      release();
      stalledBytes = UNSENT_BYTES_MAX + (long) bytes;
      if (sink.isSpooled() && stalledBytes >= LargeRequests.BYTES_MIN) {
        stalledBytes = 2L * UNSENT_BYTES_MAX; // Of a large response, only a part is in memory.
      }
      buffered.stalled(stalledBytes);
    }
    return true;
  }

  private void awaitQuota() {
    if (throttle.delayMillis() > 0) {
      withinQuota = throttle.whenAllowed(() -> {});
      var _ = withinQuota.thenRun(wake);
    }
  }

  private void release() {
    buffered.released(stalledBytes);
    stalledBytes = 0;
  }

  private void close() {
    ended = true;
    withinQuota.cancel(false);
    release();
    readers.forEach(PartitionReader::close);
    proxies.forEach(RemoteFetch::close);
    replica.removePartitionListener(this);
    replica.monitor().health().removeListener(wake);
  }
}

package dev.funes.broker.log;

import dev.funes.broker.FetchRange;
import dev.funes.broker.FetchResult;
import dev.funes.broker.FetchSink;
import dev.funes.broker.PeerClient.RemoteFetch;
import dev.funes.broker.quota.ConnectionThrottle;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.filter.Filter;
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
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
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
   * What the client wants to get.
   *
   * @param filter of plain records; null: all
   */
  record Form(int responseBytesMax, boolean decoded, @Nullable Filter filter) {
    Form(int responseBytesMax, boolean decoded, @Nullable Filter filter) {
      this.responseBytesMax = responseBytesMax;
      this.decoded = decoded;
      this.filter = filter;
    }
  }

  private record Beginning(
      List<FetchResult> known, List<PartitionReader> local, List<RemoteFetch> remote) {}

  /** Opens one stream to a node for all that is to be read there; null when that cannot be. */
  @FunctionalInterface
  interface Others {
    @Nullable RemoteFetch open(NodeId node, List<FetchRange> partitions);
  }

  /** After that many rounds the pump lets other streams have the thread. */
  private static final int ROUNDS_MAX = 8;

  /** After that long a round of many partitions ends, and the next one begins with the others. */
  private static final long ROUND_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  /** The client is given more when no more than this is left: enough until the pump has run. */
  private static final int UNSENT_BYTES_MAX = 256 << 10;

  private final Replica replica;
  private final FetchSink sink;
  private final FetchContext context;
  private final ConnectionThrottle throttle;
  private final Form form;
  private final Executor executor;
  private final int roundsMax;
  private final AtomicInteger news = new AtomicInteger();
  private final Runnable wake = this::wake;
  private final AtomicReference<@Nullable Beginning> beginning = new AtomicReference<>();

  private volatile boolean cancelled;
  private volatile Others others = (_, _) -> null;

  // From here on, the pump's alone.
  private final Queue<FetchResult> ready = new ArrayDeque<>();
  private final List<PartitionReader> parts = new ArrayList<>();
  private final List<RemoteFetch> proxies = new ArrayList<>();
  private final Map<NodeId, List<FetchRange>> moved = new HashMap<>();
  private CompletableFuture<Void> withinQuota = CompletableFuture.completedFuture(null);
  private boolean proxiesFirst;
  private boolean started;
  private boolean ended;

  /** What the client was last given and has not taken; 0 when it has. */
  private long stalledBytes;

  FetchPump(
      Replica replica,
      FetchSink sink,
      FetchContext context,
      ConnectionThrottle throttle,
      Form form) {
    this.replica = replica;
    this.sink = sink;
    this.context = context;
    this.throttle = throttle;
    this.form = form;
    this.executor = form.filter == null ? context.executor() : context.filterExecutor();
    this.roundsMax = form.filter == null ? ROUNDS_MAX : 1;
  }

  int unsentBytesMax() {
    return Math.min(form.responseBytesMax, UNSENT_BYTES_MAX);
  }

  void cancel() {
    cancelled = true;
    wake();
  }

  /** What the partitions wake the stream with. */
  Runnable waker() {
    return wake;
  }

  /**
   * Begins to send: what is known already first, then the parts.
   *
   * @param later for parts that go to other nodes while they are read
   */
  void start(
      List<FetchResult> known,
      List<PartitionReader> local,
      List<RemoteFetch> remote,
      Others later) {
    others = later;
    beginning.set(new Beginning(known, local, remote));
    wake();
  }

  /** A partition came or went. */
  @Override
  public void accept(PartitionId partition) {
    wake();
  }

  void wake() {
    if (news.getAndIncrement() == 0) {
      reschedule();
    }
  }

  private void reschedule() {
    try {
      executor.execute(this::pump);
    } catch (RejectedExecutionException e) {
      cancelled = true; // the server closes; so do its streams
    }
  }

  private void pump() {
    int seen = news.get();
    int rounds = 0;
    while (seen != 0) {
      begin();
      if (cancelled) {
        close();
      }
      while (started && !ended && !cancelled && sink.isReady() && sendRound()) {
        if (++rounds == roundsMax) {
          reschedule(); // with the news still counted, so nobody else starts a pump
          return;
        }
      }
      seen = news.addAndGet(-seen);
    }
  }

  private void begin() {
    Beginning begun = beginning.getAndSet(null);
    if (begun != null) {
      ready.addAll(begun.known);
      parts.addAll(begun.local);
      proxies.addAll(begun.remote);
      started = true;
      awaitQuota();
    }
  }

  /** One piece of every partition that has one. False when none had. */
  private boolean sendRound() {
    release();
    boolean sent = sendReady();
    proxiesFirst = !proxiesFirst; // Else a slow client would only ever get what comes first.
    sent |= proxiesFirst ? sendProxies() : sendParts();
    sent |= proxiesFirst ? sendParts() : sendProxies();
    followMoved();
    if (parts.isEmpty() && proxies.isEmpty() && ready.isEmpty() && !cancelled) {
      close();
      sink.complete();
    }
    return (sent || !ready.isEmpty()) && !ended && withinQuota.isDone();
  }

  private boolean sendProxies() {
    boolean sent = false;
    int stayed = 0;
    for (Iterator<RemoteFetch> each = proxies.iterator(); each.hasNext() && takes(); ) {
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

  /** One stream to each node: a connection has room for some only. */
  private void followMoved() {
    moved.forEach(
        (node, partitions) -> {
          RemoteFetch proxy = others.open(node, partitions);
          if (proxy != null) {
            proxies.add(proxy);
          } else {
            partitions.forEach(each -> ready.add(FetchResult.failed(each, PartitionReader.MOVED)));
          }
        });
    moved.clear();
  }

  private boolean sendParts() {
    boolean sent = false;
    int stayed = 0;
    long started = System.nanoTime();
    for (Iterator<PartitionReader> each = parts.iterator(); each.hasNext() && takes(); ) {
      PartitionReader part = each.next();
      int bytesMax =
          context.bytes().chunkBytesMax(throttle.responseBytesMax(form.responseBytesMax));
      sent |= send(part.next(bytesMax, form.decoded, form.filter));
      if (part.isDone()) {
        each.remove();
        PartitionReader.Rest rest = part.rest();
        if (rest != null) {
          moved.computeIfAbsent(rest.node(), _ -> new ArrayList<>()).add(rest.partition());
        }
      } else {
        stayed++;
      }
      if (form.filter != null && System.nanoTime() - started > ROUND_NANOS_MAX) {
        break;
      }
    }
    if (stayed < parts.size()) {
      Collections.rotate(parts, -stayed);
    }
    return sent;
  }

  private boolean sendReady() {
    boolean sent = false;
    while (takes() && send(ready.poll())) {
      sent = true;
    }
    return sent;
  }

  private boolean takes() {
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
      context.bytes().stalled(stalledBytes);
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
    context.bytes().released(stalledBytes);
    stalledBytes = 0;
  }

  private void close() {
    ended = true;
    withinQuota.cancel(false);
    release();
    parts.forEach(PartitionReader::close);
    proxies.forEach(RemoteFetch::close);
    replica.removePartitionListener(this);
  }
}

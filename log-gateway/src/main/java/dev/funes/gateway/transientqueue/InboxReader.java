package dev.funes.gateway.transientqueue;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.FetchRange;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Topic;
import dev.funes.gateway.BrokerCalls;
import dev.funes.log.LogSettings;
import dev.funes.record.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Follows the inbox of this node from its end, and creates it when the first transient queue needs
 * it. Confined to the thread of {@link TransientQueues}, on which its futures also complete.
 */
final class InboxReader implements PartitionFollower.Reader {
  private static final LogSettings SETTINGS =
      new LogSettings(
          16 << 20, LogSettings.SEGMENT_MILLIS_DEFAULT, TimeUnit.HOURS.toMillis(1), 1 << 30);
  private static final int CHUNK_BYTES_MAX = 256 << 10;
  private static final long WAIT_MILLIS_MAX = 10_000;

  private record Waiter(long offset, CompletableFuture<Void> reached) {}

  private final Broker broker;
  private final RequestContext context;
  private final ScheduledExecutorService thread;
  private final NodeId self;
  private final String topic;
  private final PartitionFollower.Reader queues;
  private final List<Waiter> waiters = new ArrayList<>();
  private @Nullable CompletableFuture<Void> started;
  private @Nullable PartitionFollower follower;
  private long topicId;

  InboxReader(
      Broker broker,
      RequestContext context,
      ScheduledExecutorService thread,
      int self,
      PartitionFollower.Reader queues) {
    this.broker = broker;
    this.context = context;
    this.thread = thread;
    this.self = new NodeId(self);
    this.topic = InboxFormat.topic(self);
    this.queues = queues;
  }

  /** Completes once every record that is appended later will be read. */
  CompletableFuture<Void> start() {
    if (started == null || started.isCompletedExceptionally()) {
      started =
          BrokerCalls.retryIdempotent(this::create)
              .thenCompose(_ -> BrokerCalls.retryIdempotent(this::endOffset))
              .thenAcceptAsync(this::follow, thread);
    }
    return started;
  }

  /** Completes once every record that was committed before this call has been read. */
  CompletableFuture<Void> catchUp() {
    return BrokerCalls.retryIdempotent(this::endOffset).thenComposeAsync(this::whenRead, thread);
  }

  /** The first offset that has not been passed to the queues. */
  long position() {
    return follower == null ? 0 : follower.position();
  }

  /** Completes, on any thread, with the first offset that the inbox still has. */
  CompletableFuture<Long> startOffset() {
    return BrokerCalls.retryIdempotent(() -> offset(OffsetQuery.earliest(topic, 0)));
  }

  /** An operator may have changed the retention. */
  LogSettings settings() {
    Topic known = broker.view().topic(topic);
    return known == null ? SETTINGS : known.settings();
  }

  /** Returns a follower, not yet started, of records that have been read before. */
  PartitionFollower reread(long offset, int chunkBytesMax, PartitionFollower.Reader reader) {
    var range = new FetchRange(topic, 0, offset, position(), topicId);
    return new PartitionFollower(broker.log(), context, thread, range, chunkBytesMax, reader);
  }

  @Override
  public void read(List<LogRecord> records, long nextOffset) {
    queues.read(records, nextOffset);
    List<Waiter> reached = waiters.stream().filter(each -> each.offset <= nextOffset).toList();
    waiters.removeIf(each -> each.offset <= nextOffset);
    reached.forEach(each -> each.reached.complete(null));
  }

  @Override
  public void lost(BrokerError error) {
    if (follower != null) {
      follower.close();
    }
    follower = null;
    started = null;
    queues.lost(error);
    List<Waiter> waiting = List.copyOf(waiters);
    waiters.clear();
    waiting.forEach(each -> each.reached.completeExceptionally(new BrokerException(error)));
  }

  private void follow(long endOffset) {
    Topic found = broker.view().topic(topic);
    if (found == null) {
      throw new BrokerException(BrokerErrors.unavailable("topic " + topic + " was just deleted"));
    }
    topicId = found.topicId();
    var range = new FetchRange(topic, 0, endOffset, FetchRange.NO_END, topicId);
    follower = new PartitionFollower(broker.log(), context, thread, range, CHUNK_BYTES_MAX, this);
    follower.start();
  }

  private CompletableFuture<Void> whenRead(long offset) {
    if (position() >= offset) {
      return CompletableFuture.completedFuture(null);
    }
    Waiter waiter = new Waiter(offset, new CompletableFuture<>());
    waiters.add(waiter);
    Runnable giveUp =
        () -> {
          waiters.remove(waiter);
          waiter.reached.completeExceptionally(
              new BrokerException(
                  BrokerErrors.unavailable("this node is behind in topic " + topic)));
        };
    var timeout = thread.schedule(giveUp, WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS);
    return waiter.reached.whenComplete((_, _) -> timeout.cancel(false));
  }

  /** This node should lead the inbox, so that reading it needs no other node. */
  private CompletableFuture<Boolean> create() {
    Topic known = broker.view().topic(topic);
    // A full disk would reject the change. After a loss, the view may still have the old inbox.
    if (known != null && known.topicId() != topicId) {
      return CompletableFuture.completedFuture(false);
    }
    return broker
        .catalog()
        .change(CatalogChange.NONE.createTopic(topic, 1, SETTINGS, self))
        .handle((_, failure) -> {
          BrokerError error = failure == null ? null : BrokerErrors.from(failure);
          if (error != null && error.code() != ErrorCode.TOPIC_EXISTS) {
            throw new BrokerException(error);
          }
          return error == null;
        });
  }

  private CompletableFuture<Long> endOffset() {
    return offset(OffsetQuery.stable(topic, 0));
  }

  private CompletableFuture<Long> offset(OffsetQuery query) {
    return broker
        .log()
        .listOffsets(context, List.of(query))
        .thenApply(results -> results.getFirst().offset());
  }
}

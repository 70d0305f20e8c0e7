package dev.funes.broker.queue;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.Capacity;
import dev.funes.broker.PeerClient;
import dev.funes.broker.QueueApi;
import dev.funes.broker.Retry;
import dev.funes.broker.RouteApi;
import dev.funes.broker.TopicLockApi;
import dev.funes.broker.TransactionEnlister;
import dev.funes.broker.protection.Protection;
import dev.funes.broker.queue.catalog.QueueDefinitions;
import dev.funes.broker.queue.engine.QueueEngine;
import dev.funes.broker.quota.FetchBytes;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.concurrent.Scheduler;
import dev.funes.proto.v1.DescribeQueueResponse;
import dev.funes.proto.v1.InspectRecordRequest;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.QueueRecordState;
import dev.funes.proto.v1.ReceiveRequest;
import dev.funes.proto.v1.RemovalMatch;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The shared components and periodic tasks of a node's queue operations. Thread-safe. */
public final class NodeQueues implements AutoCloseable {
  /** Long enough for an election. */
  private static final long RETRY_MILLIS_MAX = 6_000;

  private static final long LEADER_CHECK_MILLIS = 500;
  private static final long IDLE_CONNECTION_MILLIS = 15_000;

  final Routing routing;
  final QueueDefinitions definitions;
  final QueueEngine engine;
  final FetchBytes buffered;
  final Retry retry;
  final QueueLeaders leaders;
  final NodeQueueSessions sessions;
  final SettlementSender settlements;
  final SettlementStaging staging;
  final QueueDescriptions descriptions;
  final QueueChanges changes;
  final GuardedChanges guarded;
  private final PeerPool pool;

  /**
   * The waits of {@link #awaitRecord}, by topic id. They cover only the partitions that they began
   * with.
   */
  private final Map<Long, List<CompletableFuture<Boolean>>> waits = new ConcurrentHashMap<>();

  /** The view of the last update of the sessions. Only the timer uses it. */
  private ClusterView updatedView;

  /**
   * @param newPeers opens connections to other nodes
   */
  public NodeQueues(
      Routing routing,
      QueueDefinitions definitions,
      Protection protection,
      TopicLockApi locks,
      RouteApi routes,
      QueueEngine engine,
      TransactionEnlister enlister,
      Supplier<PeerClient> newPeers,
      FetchBytes buffered,
      Executor executor,
      InstantSource clock) {
    this.routing = routing;
    this.updatedView = routing.replica().view();
    this.definitions = definitions;
    this.engine = engine;
    this.buffered = buffered;
    this.pool = new PeerPool(newPeers);
    this.retry = Retry.forMillis(RETRY_MILLIS_MAX).on(executor);
    this.leaders = new QueueLeaders(routing.router(), engine, pool);
    engine.setLeaders(leaders);
    this.sessions =
        new NodeQueueSessions(new LiveQueueSession.Shared(leaders, retry, executor, clock));
    this.settlements = new SettlementSender(leaders, retry);
    this.staging = new SettlementStaging(enlister, settlements, retry);
    this.descriptions = new QueueDescriptions(leaders, retry);
    this.changes = new QueueChanges(leaders, retry, routing.offsets());
    this.guarded =
        new GuardedChanges(
            definitions,
            changes,
            protection,
            new DeletionChecks(routing.replica(), protection, locks, routes, this::describe),
            routing.barriers());
  }

  public void registerCapacity(MeterRegistry registry) {
    Capacity.QUEUE_CONSUMERS.register(
        registry, NodeQueueSessions.NODE_SESSIONS_MAX, () -> sessions.all().size());
  }

  public void start(Scheduler timer) {
    definitions
        .lookup()
        .addListener((before, _) -> {
          if (before != null) {
            var _ =
                timer.execute(
                    "update queue sessions", () -> sessions.topicChanged(before.getTopicId()));
          }
        });
    timer.every("abandon stale calls", LEADER_CHECK_MILLIS, routing.router()::abandonStaleCalls);
    timer.every("update queue sessions", LEADER_CHECK_MILLIS, this::updateSessions);
    AtomicReference<Map<Long, Long>> epochs = new AtomicReference<>(Map.of());
    routing
        .replica()
        .metadata()
        .addListener(view -> {
          Map<Long, Long> now = view.placement().moves().epochs();
          if (!epochs.getAndSet(now).equals(now)) {
            var _ = timer.execute("update queue sessions", this::updateSessions);
          }
        });
    timer.every("renew queue sessions", NodeQueueSessions.RENEW_MILLIS, sessions::renew);
    timer.every("close idle queue connections", IDLE_CONNECTION_MILLIS, pool::closeIdle);
  }

  /** The operations, without authorization except for these rules. */
  public QueueApi operations(QueueAccess rules) {
    return new QueueOperations(this, rules);
  }

  /** Describes queues, also internal ones, and leaves out those whose topic was deleted. */
  public CompletableFuture<List<DescribeQueueResponse>> describe(List<Queue> queues) {
    ClusterView view = routing.replica().view();
    return descriptions.describe(
        queues.stream().map(queue -> layout(queue, view)).filter(Objects::nonNull).toList());
  }

  /** Asks the partition's leader for the state of a record. It checks no permissions. */
  public CompletableFuture<QueueRecordState> inspect(Queue queue, QueuePosition position) {
    QueueLayout layout = layout(queue, routing.replica().view());
    if (layout == null) {
      return CompletableFuture.failedFuture(
          new BrokerException(BrokerErrors.unknownQueue(queue.getName())));
    }
    return retry.idempotent(() ->
        leaders.inspect(
            InspectRecordRequest.newBuilder()
                .setParts(layout.current().partsOf(position.getPartition()))
                .setPosition(position)
                .build()));
  }

  /** Removes waiting and delayed records on their leaders. It checks no permissions. */
  public CompletableFuture<List<RemovalMatch>> remove(
      Queue queue, List<QueuePosition> positions, boolean dryRun) {
    QueueLayout layout = layout(queue, routing.replica().view());
    return layout == null
        ? CompletableFuture.failedFuture(
            new BrokerException(BrokerErrors.unknownQueue(queue.getName())))
        : changes.remove(layout, positions, dryRun);
  }

  /** See {@link QueueApi#awaitRecord}. */
  public CompletableFuture<?> awaitRecord(String name, long waitMillis) {
    Queue queue = definitions.lookup().byName(name);
    QueueLayout layout = queue == null ? null : layout(queue, routing.replica().view());
    if (layout == null) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Boolean> wait =
        new ReceiveOperation(
                layout, ReceiveRequest.getDefaultInstance(), leaders::lease, buffered, retry)
            .available(waitMillis);
    long topicId = layout.queue().getTopicId();
    waits.merge(topicId, List.of(wait), (a, b) -> Stream.concat(a.stream(), b.stream()).toList());
    var _ =
        wait.whenComplete((_, _) ->
            waits.computeIfPresent(
                topicId,
                (_, all) -> {
                  var open = all.stream().filter(each -> !each.isDone()).toList();
                  return open.isEmpty() ? null : open;
                }));
    QueueLayout current = layout(layout.queue(), routing.replica().view());
    if (current == null || current.partitionCount() != layout.partitionCount()) {
      wait.complete(true);
    }
    return wait;
  }

  /** See {@link QueueApi#ledConsumerCount}. */
  public OptionalInt ledConsumerCount(Queue queue) {
    var first = new PartitionId(queue.getTopicId(), 0);
    var figures =
        engine.figures(routing.replica().placement().raftGroupOf(first), queue.getQueueId());
    return figures == null ? OptionalInt.empty() : OptionalInt.of(figures.consumerCount());
  }

  /** Returns null if the view lacks the queue's topic. */
  @Nullable QueueLayout layout(Queue queue, ClusterView view) {
    return QueueLayout.of(queue, view, routing.replica()::placement);
  }

  /** The topic that a queue reads, as far as this node knows; null if there is no such queue. */
  public @Nullable String topicOf(String queue) {
    Queue known = definitions.lookup().byName(queue);
    return known == null ? null : known.getTopic();
  }

  /** Returns null unless a queue of the topic has the id. */
  public @Nullable Queue byId(String topic, long queueId) {
    Queue known = definitions.lookup().byId(queueId);
    return known != null && known.getTopic().equals(topic) ? known : null;
  }

  /** See {@link dev.funes.broker.QueueLookup#isDeadLetterTarget}. */
  public boolean isDeadLetterTarget(String queue) {
    return definitions.lookup().isDeadLetterTarget(queue);
  }

  @Override
  public void close() {
    pool.close();
  }

  /** Applies changed settings, added and moved partitions, and deletions. */
  private void updateSessions() {
    ClusterView previous = updatedView;
    updatedView = routing.replica().view();
    for (var change : updatedView.changesSince(previous)) {
      long topicId = change.topic().topicId();
      sessions.topicChanged(topicId);
      waits.getOrDefault(topicId, List.of()).forEach(wait -> wait.complete(true));
    }
    for (LiveQueueSession session : sessions.takeOutdated()) {
      Queue opened = session.queue();
      Queue current = definitions.lookup().byId(opened.getQueueId());
      if (current == null) {
        session.fail(BrokerErrors.unknownQueue(opened.getName()));
        continue;
      }
      QueueLayout layout = layout(current, updatedView);
      if (layout != null
          && (!current.equals(opened)
              || session.layout().isOutdated()
              || layout.partitionCount() > session.layout().partitionCount())) {
        session.update(layout);
      }
    }
  }
}

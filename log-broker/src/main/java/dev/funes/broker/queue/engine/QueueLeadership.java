package dev.funes.broker.queue.engine;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.queue.engine.machine.LeaseHolders;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueuePartition;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The queue runners of one Raft group, during one period in which this node leads it. Thread-safe.
 */
final class QueueLeadership {
  private static final long RETRY_MILLIS = 100;

  /** Every holder is renewed at least twice in this time. */
  static final long REGISTRATION_MILLIS = LeaseHolders.TIMEOUT_MILLIS / 2;

  private final EngineContext context;
  private final DataGroup group;
  private final int number;
  private final long startMillis;
  private final LeaderRenewals renewals;
  private final Map<Long, QueueRunner> runners = new ConcurrentHashMap<>();
  private final AtomicBoolean ended = new AtomicBoolean();

  /** The read barriers in flight. Without a leader they would only end with their timeout. */
  private final Map<Object, CompletableFuture<Void>> barriers = new ConcurrentHashMap<>();

  private volatile boolean ready;
  private volatile long readyElapsedMillis;

  QueueLeadership(EngineContext context, DataGroup group) {
    this.context = context;
    this.group = group;
    this.renewals = new LeaderRenewals(context.elapsedMillis());
    this.number = group.leadership();
    this.startMillis = context.clock().millis();
  }

  DataGroup group() {
    return group;
  }

  LeaderRenewals renewals() {
    return renewals;
  }

  Collection<QueueRunner> runners() {
    return runners.values();
  }

  @Nullable QueueRunner find(long queueId) {
    return runners.get(queueId);
  }

  /** Returns null unless the queue is loaded and has partitions here. It may read from the log. */
  @Nullable QueueStateFigures figures(long queueId) {
    QueueRunner runner = find(queueId);
    QueueRunner.Published published = runner == null ? null : runner.published();
    if (runner == null || published == null || published.partitions().isEmpty()) {
      return null;
    }
    List<QueuePartition> partitions =
        published.partitions().stream().map(each -> runner.figures().read(each).build()).toList();
    return new QueueStateFigures(runner.queue(), group.id(), partitions, published.consumerCount());
  }

  Set<Long> queueIds() {
    return Collections.unmodifiableSet(runners.keySet());
  }

  QueueRunner runner(Queue queue) {
    QueueRunner runner =
        runners.computeIfAbsent(queue.getQueueId(), _ -> new QueueRunner(context, this, queue));
    if (context.queues().byId(queue.getQueueId()) == null) {
      remove(queue); // Its deletion may have been announced already.
    }
    return runner;
  }

  boolean isCurrent() {
    return !ended.get() && group.leads() && group.leadership() == number;
  }

  /** True once this node has the rows and the definitions that earlier leaders acted on. */
  boolean isReady() {
    return ready;
  }

  /** True while consumers that an earlier leader knew may not have registered with this one. */
  boolean awaitsConsumers(Queue queue) {
    return queue.getCreatedMillis() <= startMillis
        && context.elapsedMillis().getAsLong() - readyElapsedMillis < REGISTRATION_MILLIS;
  }

  /** Waits until the replica is up to date, and then loads every queue. */
  void start() {
    if (!isCurrent()) {
      return;
    }
    var _ =
        CompletableFuture.allOf(group.readBarrier(), context.queues().sync())
            .whenCompleteAsync(
                (_, failure) -> {
                  if (failure == null) {
                    readyElapsedMillis = context.elapsedMillis().getAsLong();
                    ready = true;
                    runners().forEach(QueueRunner::wake);
                    context.queues().all().values().forEach(this::refresh);
                  } else {
                    context.timer().after("load queues", RETRY_MILLIS, this::start);
                  }
                },
                context.timer().executor("load queues"));
  }

  /** Runs a step of the queue, if it has or had partitions in this Raft group. */
  void refresh(Queue queue) {
    QueueRunner known = find(queue.getQueueId());
    if (known != null) {
      known.wake();
      return;
    }
    ClusterView view = context.replica().view();
    Topic topic = view.topic(queue.getTopicId());
    if (topic != null
        && topic.partitions().anyMatch(id -> view.placement().raftGroupOf(id).equals(group.id()))) {
      runner(queue).wake();
    }
  }

  /** Fails the calls of a deleted queue. The replica deletes its rows. */
  void remove(Queue queue) {
    QueueRunner runner = runners.remove(queue.getQueueId());
    if (runner != null) {
      runner.wake();
    }
  }

  /** Fails the calls of all queues. */
  void end() {
    if (!ended.getAndSet(true)) {
      barriers.values().forEach(each -> each.cancel(false));
      runners().forEach(QueueRunner::wake);
    }
  }

  /** Succeeds only if no other node was the leader when it was called. */
  CompletableFuture<Void> confirm() {
    CompletableFuture<Void> passed = group.readBarrier().copy();
    Object key = new Object();
    barriers.put(key, passed);
    if (ended.get()) {
      passed.cancel(false);
    }
    return passed.handleAsync(
        (_, failure) -> {
          barriers.remove(key);
          // A follower passes a read barrier too, so check who leads afterwards.
          if (failure != null || !isCurrent() || !context.replica().self().equals(group.leader())) {
            throw new BrokerException(ended());
          }
          return null;
        },
        context.fetches());
  }

  BrokerError ended() {
    return notLeader(context.replica(), group.id());
  }

  static BrokerError notLeader(Replica replica, RaftGroupId id) {
    NodeId leader = replica.leader(id);
    return BrokerErrors.notLeader(
        replica.placement(), replica.self().equals(leader) ? null : leader);
  }
}

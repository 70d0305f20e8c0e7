package dev.funes.broker.activity;

import dev.funes.broker.ActivityApi;
import dev.funes.broker.ActivitySample;
import dev.funes.broker.Authorizer;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.GroupName;
import dev.funes.broker.QueueLookup;
import dev.funes.broker.RequestContext;
import dev.funes.broker.metrics.MonitoredNode;
import dev.funes.broker.queue.engine.QueueEngine;
import dev.funes.broker.routing.Routing;
import dev.funes.broker.traffic.Traffic;
import dev.funes.cluster.ClusterView;
import dev.funes.concurrent.Scheduler;
import dev.funes.proto.v1.GetActivityHistoryRequest;
import dev.funes.proto.v1.GetActivityHistoryResponse;
import dev.funes.proto.v1.GetActivityRequest;
import dev.funes.proto.v1.GetActivityResponse;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.SampleNodeRequest;
import dev.funes.proto.v1.SampleNodeResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Implements {@link ActivityApi} from memory. Its responses omit the topics, groups and queues that
 * the principal may not describe. Thread-safe.
 */
public final class ClusterActivity implements ActivityApi, AutoCloseable {

  private final Routing routing;
  private final Executor executor;
  private final Authorizer authorizer;
  private final QueueLookup queues;
  private final OwnSamples own;
  private final SampledLoads loads;
  private final ActivitySampler sampler;
  private final ActivityGauges gauges;
  private final ConcurrentLinkedQueue<Long> redefinedQueues = new ConcurrentLinkedQueue<>();
  private final RoundHistory history = new RoundHistory();
  private final Scheduler thread = new Scheduler("funes-activity");
  private volatile boolean closed;
  private volatile ActivityRound latest;
  private ClusterView recordedView; // Only the sampling thread uses it.

  public ClusterActivity(
      MonitoredNode node,
      Traffic traffic,
      Authorizer authorizer,
      QueueLookup queues,
      QueueEngine engine,
      SampledLoads loads) {
    this.loads = loads;
    this.routing = node.routing();
    this.executor = node.executor();
    this.authorizer = authorizer;
    this.queues = queues;
    this.own = new OwnSamples(routing.replica(), traffic, node.load());
    this.sampler = new ActivitySampler(node, traffic, own, engine, queues);
    this.gauges = new ActivityGauges(node.registry());
    this.recordedView = view();
    this.latest = ActivityRound.of(0, view().placement(), List.of(), new RaftGroupReports());
  }

  /** Starts sampling. */
  public void start() {
    queues.addListener((before, after) ->
        redefinedQueues.add(Objects.requireNonNull(after == null ? before : after).getQueueId()));
    schedule(ActivitySampler.ROUND_MILLIS / 2);
  }

  /** Updates the metrics of lag and sizes. One thread at a time may call it. */
  public void updateGauges() {
    gauges.setGroups(own.coordinatedGroups(), view(), latest.timeMillis());
    gauges.setSizes(routing.replica().dataGroups(), view());
  }

  /** Does not interrupt a round, because an interrupt closes the file that a thread is reading. */
  @Override
  public void close() {
    closed = true;
    thread.shutdown();
  }

  @Override
  public CompletableFuture<GetActivityResponse> latest(
      RequestContext context, GetActivityRequest request) {
    return CompletableFuture.supplyAsync(
        () -> response(request, ActivityVisibility.of(authorizer, context)), executor);
  }

  @Override
  public CompletableFuture<ActivitySample> sample(RequestContext context) {
    return CompletableFuture.completedFuture(
        new VisibleRound(latest, view(), ActivityVisibility.of(authorizer, context)));
  }

  @Override
  public CompletableFuture<GetActivityHistoryResponse> history(
      RequestContext context, GetActivityHistoryRequest request) {
    long after = request.getAfterMillis();
    ActivityVisibility visible = ActivityVisibility.of(authorizer, context);
    return switch (request.getSubjectCase()) {
      case SUBJECT_NOT_SET ->
          CompletableFuture.supplyAsync(() -> history.ofCluster(after), executor);
      case NODE_ID -> {
        requireNode(request.getNodeId());
        yield CompletableFuture.supplyAsync(
            () -> history.ofNode(request.getNodeId(), after), executor);
      }
      case TOPIC ->
          routing
              .topics()
              .find(request.getTopic())
              .thenApplyAsync(
                  topic -> history.ofTopic(topic.topicId(), view(), visible, after), executor);
      case QUEUE ->
          queues
              .find(request.getQueue(), 0)
              .thenApplyAsync(queue -> queueHistory(queue, visible, after), executor);
      case GROUP -> {
        GroupName.require(request.getGroup());
        yield CompletableFuture.supplyAsync(
            () -> history.ofGroup(request.getGroup(), view(), visible, after), executor);
      }
    };
  }

  @Override
  public CompletableFuture<SampleNodeResponse> sampleNode(
      RequestContext context, SampleNodeRequest request) {
    return CompletableFuture.supplyAsync(() -> own.sample(request), executor);
  }

  private GetActivityResponse response(GetActivityRequest request, ActivityVisibility visible) {
    ActivityRound round = latest;
    GetActivityResponse response = round.response(view(), visible);
    return request.getWithQueueRates()
        ? response.toBuilder()
            .putAllQueueRates(round.queues().rates(clientQueues(), view(), visible))
            .build()
        : response;
  }

  private GetActivityHistoryResponse queueHistory(
      Queue queue, ActivityVisibility visible, long afterMillis) {
    if (queue.getInternal()) {
      throw new BrokerException(BrokerErrors.unknownQueue(queue.getName()));
    }
    if (!visible.includesQueue(queue)) {
      String message = "the activity of queue " + queue.getName() + " needs DESCRIBE on its topic";
      throw new BrokerException(BrokerErrors.of(ErrorCode.PERMISSION_DENIED, message));
    }
    return history.ofQueue(queue.getQueueId(), Math.max(afterMillis, queue.getCreatedMillis()));
  }

  private List<Queue> clientQueues() {
    return queues.all().values().stream().filter(queue -> !queue.getInternal()).toList();
  }

  private void requireNode(int nodeId) {
    if (view().placement().nodes().stream().noneMatch(node -> node.id().value() == nodeId)) {
      throw new BrokerException(
          BrokerErrors.invalid("node_id", "node " + nodeId + " is not in the cluster"));
    }
  }

  private ClusterView view() {
    return routing.replica().view();
  }

  /** Unlike a fixed rate, this does not make up for a pause with a burst of rounds. */
  private void run() {
    if (closed) {
      return;
    }
    long startNanos = System.nanoTime();
    try {
      ActivityRound round = loads.record(sampler::sample, this::view);
      addToHistory(round);
      latest = round;
    } finally {
      long roundMillis = ActivitySampler.ROUND_MILLIS;
      long tookMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
      schedule(Math.max(roundMillis / 4, roundMillis - tookMillis));
    }
  }

  private void addToHistory(ActivityRound round) {
    ClusterView view = view();
    Set<Long> queueIds = new HashSet<>(round.changedQueues());
    while (!redefinedQueues.isEmpty()) {
      queueIds.add(redefinedQueues.remove());
    }
    for (var change : view.changesSince(recordedView)) {
      long topicId = change.topic().topicId();
      queues.ofTopic(topicId).forEach(queue -> queueIds.add(queue.getQueueId()));
      if (change.after() == null) {
        history.removeTopic(topicId);
      }
    }
    recordedView = view;
    List<Queue> changed = new ArrayList<>();
    for (long id : queueIds) {
      Queue queue = queues.byId(id);
      if (queue == null) {
        history.removeQueue(id);
      } else if (!queue.getInternal()) {
        changed.add(queue);
      }
    }
    history.add(round, view, changed);
  }

  private void schedule(long delayMillis) {
    thread.after("sample cluster activity", delayMillis, this::run);
  }
}

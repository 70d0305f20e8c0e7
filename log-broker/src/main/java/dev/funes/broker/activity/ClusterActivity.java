package dev.funes.broker.activity;

import dev.funes.broker.ActivityApi;
import dev.funes.broker.Authorizer;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.GroupName;
import dev.funes.broker.RequestContext;
import dev.funes.broker.metrics.MonitoredNode;
import dev.funes.broker.routing.Routing;
import dev.funes.broker.traffic.Traffic;
import dev.funes.cluster.ClusterView;
import dev.funes.proto.v1.GetActivityHistoryRequest;
import dev.funes.proto.v1.GetActivityHistoryResponse;
import dev.funes.proto.v1.GetActivityRequest;
import dev.funes.proto.v1.GetActivityResponse;
import dev.funes.proto.v1.SampleNodeRequest;
import dev.funes.proto.v1.SampleNodeResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link ActivityApi} from memory. Its responses omit the topics and groups that the
 * principal may not describe. Thread-safe.
 */
public final class ClusterActivity implements ActivityApi, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterActivity.class);

  private final Routing routing;
  private final Executor executor;
  private final Authorizer authorizer;
  private final OwnSamples own;
  private final ActivitySampler sampler;
  private final RoundHistory history = new RoundHistory();
  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().name("funes-activity").daemon().factory());
  private volatile ActivityRound latest;

  public ClusterActivity(MonitoredNode node, Traffic traffic, Authorizer authorizer) {
    this.routing = node.routing();
    this.executor = node.executor();
    this.authorizer = authorizer;
    this.own = new OwnSamples(routing.replica(), traffic, node.load());
    this.sampler = new ActivitySampler(node, traffic, own);
    this.latest = ActivityRound.of(0, view().placement(), List.of(), new RaftGroupReports());
  }

  /** Starts sampling. */
  public void start() {
    schedule(TimeUnit.MILLISECONDS.toNanos(ActivitySampler.ROUND_MILLIS / 2));
  }

  /** Does not interrupt a round, because an interrupt closes the file that a thread is reading. */
  @Override
  public void close() {
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    thread.shutdown();
  }

  @Override
  public CompletableFuture<GetActivityResponse> latest(
      RequestContext context, GetActivityRequest request) {
    return CompletableFuture.supplyAsync(
        () -> latest.response(view(), ActivityVisibility.of(authorizer, context)), executor);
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
    long startNanos = System.nanoTime();
    try {
      ActivityRound round = sampler.sample();
      history.add(round, view());
      latest = round;
    } catch (RuntimeException e) {
      if (!thread.isShutdown()) {
        LOG.warn("could not sample the activity of the cluster", e);
      }
    }
    long roundNanos = TimeUnit.MILLISECONDS.toNanos(ActivitySampler.ROUND_MILLIS);
    schedule(Math.max(roundNanos / 4, roundNanos - (System.nanoTime() - startNanos)));
  }

  private void schedule(long delayNanos) {
    try {
      var _ = thread.schedule(this::run, delayNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      // The node is stopping.
    }
  }
}

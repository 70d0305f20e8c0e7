package dev.funes.broker.migration;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.CatalogApi;
import dev.funes.cluster.AppliedLevel;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.concurrent.Scheduler;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.Node;
import dev.funes.replication.metadata.MetadataGroup;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a cluster from any stored state to one that a node can serve: it raises the feature level
 * to {@link FeatureLevel#OLDEST}, and proposes the {@link CatalogMigration}. A new cluster takes
 * the same path. The task has no state of its own, but derives each step from the replicated
 * metadata, so it resumes after a crash and under another leader, and needs only a majority.
 */
public final class StartMigration {
  private static final Logger LOG = LoggerFactory.getLogger(StartMigration.class);
  private static final String TASK = "migrate the stored data";
  private static final long POLL_MILLIS = 20;
  private static final long RETRY_MILLIS = 500;

  private final MetadataGroup metadata;
  private final CatalogApi catalog;
  private final Supplier<CompletableFuture<DescribeClusterResponse>> cluster;
  private final int initialLevel;
  private final Scheduler timer;
  private volatile String obstacle = "";

  /**
   * @param initialLevel the feature level of the build that created the cluster
   */
  public StartMigration(
      MetadataGroup metadata,
      CatalogApi catalog,
      Supplier<CompletableFuture<DescribeClusterResponse>> cluster,
      int initialLevel,
      Scheduler timer) {
    this.metadata = metadata;
    this.catalog = catalog;
    this.cluster = cluster;
    this.initialLevel = initialLevel;
    this.timer = timer;
  }

  public void start() {
    boolean isReported = metadata.gate().holdsOlderData();
    if (isReported) {
      LOG.info("clients are served once a majority of the nodes has migrated the stored data");
    }
    timer.execute(TASK, () -> poll(isReported));
  }

  private void poll(boolean isReported) {
    if (metadata.gate().isOpen()) {
      if (isReported) {
        LOG.info("the stored data is migrated");
      }
      return;
    }
    var _ =
        completedFuture(metadata.view())
            .thenCompose(this::step)
            .exceptionally(failure -> waitFor(BrokerErrors.from(failure).message()))
            .thenAccept(pauseMillis -> timer.after(TASK, pauseMillis, () -> poll(isReported)));
  }

  /** Completes with the pause before the next step. */
  private CompletableFuture<Long> step(ClusterView view) {
    if (!view.members().founded() || metadata.leader() == null) {
      return completedFuture(POLL_MILLIS);
    }
    if (view.featureLevel() < FeatureLevel.OLDEST) {
      return metadata.leads() ? raiseUnlessBlocked(view) : completedFuture(POLL_MILLIS);
    }
    if (view.members().uuid().isEmpty()) {
      return completedFuture(POLL_MILLIS); // The leader is storing it. Backups need it.
    }
    if (metadata.leads()) {
      return nextChange()
          .thenCompose(metadata::migrateCatalog)
          .thenApply(
              isDone -> isDone ? POLL_MILLIS : waitFor("a change of the catalog must be repeated"));
    }
    // During a rolling upgrade, the leader may be a node that does not know this task.
    return nodesBelow(FeatureLevel.SUPPORTED)
        .thenCompose(older ->
            older.isEmpty()
                ? completedFuture(RETRY_MILLIS)
                : nextChange().thenCompose(catalog::change).thenApply(_ -> POLL_MILLIS));
  }

  private CompletableFuture<Long> raiseUnlessBlocked(ClusterView view) {
    if (!metadata.gate().holdsOlderData()) {
      return raise(view);
    }
    return nodesBelow(FeatureLevel.OLDEST)
        .thenCompose(older ->
            older.isEmpty()
                ? raise(view)
                : completedFuture(
                    waitFor(
                        "nodes %s run an older version; stop or upgrade them".formatted(older))));
  }

  /** A node that is down counts as ready. It cannot take part again with an older version. */
  private CompletableFuture<Long> raise(ClusterView view) {
    var nodes = view.placement().nodes().stream().map(NodeEndpoint::id).toList();
    return metadata.setFeatureLevel(FeatureLevel.OLDEST, nodes).thenApply(_ -> POLL_MILLIS);
  }

  /** Plans from a catalog that has all committed changes, so that the mark comes last. */
  private CompletableFuture<CatalogChange> nextChange() {
    return catalog
        .sync()
        .thenApplyAsync(
            current -> CatalogMigration.next(current, lastUnrecordedTopicId()),
            timer.executor(TASK));
  }

  /** Returns the id of the newest topic whose growth may not have been recorded, or 0. */
  private long lastUnrecordedTopicId() {
    boolean isRecorded =
        AppliedLevel.marksGrowth(initialLevel) && !metadata.groupState().mayBeRestored();
    return isRecorded ? 0 : metadata.view().lastTopicId();
  }

  /** Returns the ids of the running nodes that do not support a level. */
  private CompletableFuture<List<Integer>> nodesBelow(int level) {
    return cluster
        .get()
        .thenApply(described ->
            described.getNodesList().stream()
                .filter(Node::getReachable)
                .filter(node -> node.getSupportedFeatureLevel() < level)
                .map(node -> node.getAddress().getNodeId())
                .toList());
  }

  private long waitFor(String reason) {
    if (!reason.equals(obstacle) && metadata.gate().holdsOlderData()) {
      LOG.warn("the migration of the stored data is waiting: {}", reason);
    }
    obstacle = reason;
    return RETRY_MILLIS;
  }
}

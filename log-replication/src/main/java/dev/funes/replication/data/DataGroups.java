package dev.funes.replication.data;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicChange;
import dev.funes.concurrent.Scheduler;
import dev.funes.raft.FatalHandler;
import dev.funes.raft.node.RaftNode;
import dev.funes.replication.apply.DataGroupState;
import dev.funes.replication.checkpoint.CatchUp;
import dev.funes.replication.disk.ProcessLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops this node's data Raft groups and their maintenance tasks. Lookups are
 * thread-safe.
 */
public final class DataGroups {

  private static final int UNLOAD_MILLIS = 2_000;

  /** Open files for replicas that start before the others have closed their surplus. */
  private static final int SPARE_SHARES = 2;

  private final ReplicaConfig config;
  private final RaftNode raft;
  private final Supplier<ClusterView> views;
  private final Supplier<Catalog> catalogs;
  private final DataGroupState.Context context;
  private final Scheduler maintenance;
  private final ExecutorService background;
  private final Path directory;
  private final Map<RaftGroupId, Running> running = new ConcurrentSkipListMap<>();
  private final List<Consumer<PartitionId>> partitionListeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<RaftGroupId>> leadershipListeners = new CopyOnWriteArrayList<>();

  private final ProcessLimits processLimits = ProcessLimits.ofThisProcess();

  /** The share of each replica. It is computed again whenever one starts. */
  private volatile int openFilesMax;

  private volatile RetentionFloor floor = (_, _) -> RetentionFloor.UNKNOWN;
  private volatile RetentionGate gate = (_, wanted) -> wanted;

  private volatile ClusterView announced;

  private record Running(
      DataGroup group, PartitionReconciler reconciler, List<Scheduler.Task> repeated) {}

  public DataGroups(
      ReplicaConfig config,
      RaftNode raft,
      Supplier<ClusterView> views,
      Supplier<Catalog> catalogs,
      FatalHandler fatal,
      Scheduler maintenance,
      ExecutorService background,
      DiskWatch disk,
      CatchUp catchUp) {
    this.config = config;
    this.raft = raft;
    this.views = views;
    this.announced = views.get();
    this.catalogs = catalogs;
    this.maintenance = maintenance;
    this.background = background;
    this.directory = config.data().resolve("groups");
    this.context =
        new DataGroupState.Context(
            config.limits(),
            config.clock(),
            background,
            fatal,
            () -> openFilesMax,
            disk::isShort,
            catchUp);
  }

  public @Nullable DataGroup get(RaftGroupId id) {
    Running found = running.get(id);
    return found == null ? null : found.group;
  }

  public boolean has(RaftGroupId id) {
    return running.containsKey(id);
  }

  public Collection<DataGroup> all() {
    List<DataGroup> all = new ArrayList<>(running.size());
    running.values().forEach(each -> all.add(each.group));
    return Collections.unmodifiableList(all);
  }

  public List<Consumer<PartitionId>> partitionListeners() {
    return partitionListeners;
  }

  public List<Consumer<RaftGroupId>> leadershipListeners() {
    return leadershipListeners;
  }

  /**
   * Starts a replica from its newest checkpoint, or empty if it has none.
   *
   * @param founders see {@link RaftNode#addRaftGroup}
   * @throws IOException if its files are corrupt or unreadable; the replica is not started then
   */
  public void start(RaftGroupId id, List<NodeEndpoint> founders) throws IOException {
    int placed = views.get().placement().dataRaftGroupsOf(config.self()).size();
    openFilesMax =
        processLimits.openSegmentsMax(SPARE_SHARES + Math.max(placed, running.size() + 1));
    DataGroupState state =
        DataGroupState.restore(
            id,
            directory.resolve(id.toString()),
            context,
            partition -> partitionChanged(id, partition));
    try {
      raft.addRaftGroup(id, state, founders).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException cause) {
        throw cause;
      }
      throw e;
    }
    DataGroup group = new DataGroup(id, state, raft, views, config, maintenance);
    register(group);
  }

  private void partitionChanged(RaftGroupId id, PartitionId partition) {
    Running found = running.get(id);
    if (found != null) {
      found.reconciler.partitionChanged(partition);
    }
    partitionListeners.forEach(each -> each.accept(partition));
  }

  private void register(DataGroup group) {
    PartitionReconciler reconciler = new PartitionReconciler(group, raft, views, maintenance);
    LeaderExpiry expiry =
        new LeaderExpiry(
            group,
            views,
            catalogs,
            (queueId, partition) -> floor.offset(queueId, partition),
            (partition, wanted) -> gate.offset(partition, wanted),
            config.clock(),
            config.limits(),
            maintenance.executor("apply retention and expiry"));
    group
        .groupState()
        .onLeadershipChanged(() -> {
          group.leadershipChanged();
          leadershipListeners.forEach(each -> each.accept(group.id()));
          maintenance.execute("reconcile partitions", reconciler::leadershipChanged);
        });
    List<Scheduler.Task> repeated =
        List.of(
            maintenance.every(
                "apply retention and expiry", config.limits().retentionMillis(), expiry::run),
            maintenance.every(
                "unload idle partitions",
                UNLOAD_MILLIS,
                () -> background.execute(group.groupState().partitions()::unload)));
    running.put(group.id(), new Running(group, reconciler, repeated));
    // Report the leadership and partitions that appeared before the group was registered.
    group.outdated().recheckAll();
    leadershipListeners.forEach(each -> each.accept(group.id()));
    group
        .groupState()
        .partitions()
        .all()
        .forEach(each -> partitionListeners.forEach(listener -> listener.accept(each.id())));
    maintenance.execute("reconcile partitions", reconciler::leadershipChanged);
  }

  public void setRetentionFloor(RetentionFloor floor) {
    this.floor = floor;
  }

  public void setRetentionGate(RetentionGate gate) {
    this.gate = gate;
  }

  /** Runs on the apply thread of the metadata, for each new view. */
  public void topicsChanged() {
    announceMoved(views.get());
    running.values().forEach(each -> each.reconciler.topicsChanged());
  }

  /** Readers of a partition that has switched must look for it again, also on a node without it. */
  private void announceMoved(ClusterView view) {
    ClusterView before = announced;
    announced = view;
    for (TopicChange change : view.changesSince(before)) {
      Topic topic = change.after();
      if (topic != null
          && before.placement().moves().epoch(topic.topicId())
              != view.placement().moves().epoch(topic.topicId())) {
        topic.partitions().forEach(id -> partitionListeners.forEach(each -> each.accept(id)));
      }
    }
  }

  /** Stops the local replica of a Raft group, if it is running, and keeps its files. */
  public void stop(RaftGroupId id) throws IOException {
    Running found = running.remove(id);
    if (found == null) {
      raft.removeRaftGroup(id);
      return;
    }
    found.repeated.forEach(each -> each.cancel());
    found.group.close();
    try {
      raft.removeRaftGroup(id);
    } finally {
      // List the partitions from the view: the logs are already closed if Ratis stopped the group.
      views
          .get()
          .partitionsOf(id)
          .forEach(partition -> partitionListeners.forEach(each -> each.accept(partition)));
      leadershipListeners.forEach(each -> each.accept(id));
    }
  }

  /** Stops accepting commands. Closing the {@link RaftNode} stops the Raft groups themselves. */
  public void close() {
    running.values().forEach(each -> each.group.close());
  }
}

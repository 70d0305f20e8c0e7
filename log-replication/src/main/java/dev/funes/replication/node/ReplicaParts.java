package dev.funes.replication.node;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Scheduler;
import dev.funes.raft.FatalHandler;
import dev.funes.raft.RaftSettings;
import dev.funes.raft.RaftVoters;
import dev.funes.raft.RemoteLinks;
import dev.funes.raft.node.RaftNode;
import dev.funes.replication.checkpoint.CatchUp;
import dev.funes.replication.checkpoint.CopyProgress;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.data.DataGroups;
import dev.funes.replication.data.DiskWatch;
import dev.funes.replication.data.ReplicaConfig;
import dev.funes.replication.data.RetentionFloor;
import dev.funes.replication.data.RetentionGate;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.replication.membership.ReplicaMembership;
import dev.funes.replication.membership.ReplicaPeers;
import dev.funes.replication.membership.VoterMovement;
import dev.funes.replication.membership.VoterReconciler;
import dev.funes.replication.membership.VoterRemovalOutcome;
import dev.funes.replication.metadata.ClusterBootstrap;
import dev.funes.replication.metadata.MetadataGroup;
import dev.funes.replication.metadata.MigrationGate;
import dev.funes.replication.stall.ReplicaStalls;
import dev.funes.replication.stall.StallRecovery;
import dev.funes.replication.stall.StallWatch;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Holds the components of a {@link Replica}, and closes them in the required order. */
final class ReplicaParts {

  private final RaftNode raft;
  private final MetadataGroup metadata;
  private final DataGroups dataGroups;
  private final ReplicaMembership membership;
  private final VoterReconciler voterReconciler;
  private final Scheduler maintenance; // Its tasks must not block on a Raft group.
  private final ExecutorService background;
  private final DiskWatch disk;
  private final CatchUp catchUp;
  private final StallRecovery recovery;
  private final NodeId self;
  private final StallWatch stalls;
  private volatile @Nullable ReplicaPeers peers;

  private ReplicaParts(
      NodeId self,
      FatalHandler fatal,
      ReplicaStart start,
      Scheduler maintenance,
      ExecutorService background,
      DiskWatch disk) {
    this.raft = start.raft();
    this.metadata = start.metadata();
    this.dataGroups = start.dataGroups();
    this.membership = start.membership();
    this.voterReconciler = start.voterReconciler();
    this.maintenance = maintenance;
    this.background = background;
    this.disk = disk;
    this.catchUp = start.catchUp();
    Supplier<Placement> placements = () -> metadata.view().placement();
    this.recovery =
        new StallRecovery(self, raft, placements, membership, this::appliedIndex, fatal);
    this.self = self;
    this.stalls = new StallWatch(self, raft, placements, this::copying, recovery);
  }

  static ReplicaParts start(
      ReplicaConfig config,
      RaftSettings settings,
      FatalHandler fatal,
      boolean holdsElections,
      MigrationGate gate)
      throws IOException {
    String name = config.self().toString();
    ExecutorService background =
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("funes-checkpoint-" + name).factory());
    Scheduler maintenance = new Scheduler("funes-upkeep-" + name);
    DiskWatch disk = DiskWatch.of(config, settings.directory());
    boolean started = false;
    try {
      ReplicaStart start =
          ReplicaStart.run(
              config, settings, fatal, maintenance, background, disk, holdsElections, gate);
      ReplicaParts parts =
          new ReplicaParts(config.self(), fatal, start, maintenance, background, disk);
      disk.begin(
          parts::dataGroups,
          group -> {
            var _ = parts.raft.triggerCheckpoint(group);
          },
          fatal);
      parts.startMaintenance(config);
      started = true;
      return parts;
    } finally {
      if (!started) {
        disk.close();
        maintenance.shutdownNow();
        background.shutdown();
      }
    }
  }

  private void startMaintenance(ReplicaConfig config) {
    ClusterBootstrap bootstrap = new ClusterBootstrap(metadata, config.placement());
    if (metadata.view().members().uuid().isEmpty()) {
      Scheduler.Task bootstrapping =
          maintenance.every("bootstrap the cluster", ClusterBootstrap.POLL_MILLIS, bootstrap::poll);
      metadata.addListener(view -> {
        if (!view.members().uuid().isEmpty()) {
          bootstrapping.cancel();
        }
      });
    }
    metadata.addListener(_ -> dataGroups.topicsChanged());
    membership.start();
    stalls.start();
  }

  CatchUp catchUp() {
    return catchUp;
  }

  RaftNode raft() {
    return raft;
  }

  MetadataGroup metadata() {
    return metadata;
  }

  Scheduler maintenance() {
    return maintenance;
  }

  DiskReserve diskReserve() {
    return disk.reserve();
  }

  @Nullable DataGroup dataGroup(RaftGroupId id) {
    return dataGroups.get(id);
  }

  Collection<DataGroup> dataGroups() {
    return dataGroups.all();
  }

  List<Consumer<PartitionId>> partitionListeners() {
    return dataGroups.partitionListeners();
  }

  void setRetentionFloor(RetentionFloor floor) {
    dataGroups.setRetentionFloor(floor);
  }

  void setRetentionGate(RetentionGate gate) {
    dataGroups.setRetentionGate(gate);
  }

  List<Consumer<RaftGroupId>> leadershipListeners() {
    return dataGroups.leadershipListeners();
  }

  @Nullable CopyProgress copying(RaftGroupId id) {
    DataGroup group = dataGroups.get(id);
    return id.isMetadata()
        ? metadata.groupState().copying()
        : group == null ? null : group.groupState().copying();
  }

  ReplicaStalls stalls(RaftGroupId id) {
    return stalls.stalls(id);
  }

  Map<NodeId, String> laggingFollowers(RaftGroupId id) {
    return stalls.laggingFollowers(id);
  }

  StallRecovery recovery() {
    return recovery;
  }

  void connect(ReplicaPeers connected) {
    peers = connected;
    // A stalled follower gets no leadership and replaces no voter, however small its lag is.
    raft.useAppliedIndexes((node, id) ->
        stalls(id).followers().containsKey(node)
            ? CompletableFuture.failedFuture(new IOException("node " + node + " is stalled"))
            : appliedIndex(node, id));
    raft.links()
        .connect((node, targets) -> {
          NodeEndpoint from = metadata.view().placement().node(node);
          return from == null
              ? CompletableFuture.completedFuture(new RemoteLinks.Reach(false, 0))
              : connected.reaches(from, targets);
        });
    raft.links()
        .health()
        .connect((node, isSlow) -> {
          NodeEndpoint with = metadata.view().placement().node(node);
          return with == null
              ? CompletableFuture.failedFuture(
                  new IOException("node " + node + " is not in the cluster"))
              : connected.compareSpeed(with, self, isSlow);
        });
    membership.connect(connected);
  }

  private CompletableFuture<Long> appliedIndex(NodeId node, RaftGroupId id) {
    ReplicaPeers connected = peers;
    NodeEndpoint endpoint = metadata.view().placement().node(node);
    if (endpoint == null) {
      return CompletableFuture.failedFuture(
          new IOException("node " + node + " is not in the cluster"));
    }
    return connected == null
        ? CompletableFuture.failedFuture(new IOException("this node is still starting"))
        : connected.appliedIndex(endpoint, id);
  }

  CompletableFuture<VoterRemovalOutcome> removeVoter(
      RaftGroupId id, NodeId lost, boolean checkOnly) {
    return voterReconciler.removeVoter(id, lost, checkOnly);
  }

  VoterMovement movement(RaftGroupId id) {
    RaftVoters voters = raft.voters(id);
    return new VoterMovement(
        voters.nodes(), voters.listeners(), voters.settled(), membership.doing(id));
  }

  void close() {
    stalls.close();
    disk.close();
    membership.close();
    maintenance.shutdownNow();
    dataGroups.close();
    try {
      raft.close();
    } finally {
      background.shutdown();
    }
  }
}

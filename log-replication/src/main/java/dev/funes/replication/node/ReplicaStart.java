package dev.funes.replication.node;

import dev.funes.cluster.MetadataVoters;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Scheduler;
import dev.funes.raft.FatalHandler;
import dev.funes.raft.RaftSettings;
import dev.funes.raft.node.RaftNode;
import dev.funes.replication.checkpoint.CatchUp;
import dev.funes.replication.data.DataGroups;
import dev.funes.replication.data.DiskWatch;
import dev.funes.replication.data.ReplicaConfig;
import dev.funes.replication.disk.Quarantine;
import dev.funes.replication.disk.ReplicaMarks;
import dev.funes.replication.membership.AddedRaftGroups;
import dev.funes.replication.membership.ReplicaMembership;
import dev.funes.replication.membership.VoterReconciler;
import dev.funes.replication.metadata.MetadataGroup;
import dev.funes.replication.metadata.MetadataState;
import dev.funes.replication.metadata.MigrationGate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the replicas of a node: first the metadata Raft group, then each data Raft group that has
 * a local Raft log. A corrupt replica is quarantined and does not block the others; {@link
 * ReplicaMembership} rebuilds it from its peers.
 */
final class ReplicaStart implements AddedRaftGroups.Replicas {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaStart.class);

  private final ReplicaConfig config;
  private final ReplicaMarks marks;
  private final Quarantine quarantine;
  private final Path metadataDirectory;
  private final RaftNode raft;
  private final MigrationGate gate;
  private final MetadataState metadataState;
  private final boolean metadataRuns;
  private final CatchUp catchUp;
  private final DataGroups dataGroups;
  private final VoterReconciler voterReconciler;
  private final ReplicaMembership membership;

  static ReplicaStart run(
      ReplicaConfig config,
      RaftSettings settings,
      FatalHandler fatal,
      Scheduler maintenance,
      ExecutorService background,
      DiskWatch disk,
      boolean holdsElections,
      MigrationGate gate)
      throws IOException {
    AtomicReference<@Nullable ReplicaStart> started = new AtomicReference<>();
    AtomicReference<Placement> placement = new AtomicReference<>(config.placement());
    RaftNode raft =
        RaftNode.start(
            settings,
            config.endpoint(),
            () -> {
              ReplicaStart known = started.get();
              return settings.located(
                  known == null ? placement.get() : known.metadataState.view().placement());
            },
            fatal,
            id -> {
              ReplicaStart known = started.get();
              if (known != null) {
                known.membership.removedByLeader(id);
              }
            });
    raft.markStarting(holdsElections);
    raft.holdDataElectionsWhile(gate::holdsOlderData);
    boolean succeeded = false;
    try {
      ReplicaStart start =
          new ReplicaStart(
              config, settings, fatal, maintenance, background, disk, raft, placement, gate);
      started.set(start);
      succeeded = true;
      return start;
    } finally {
      if (!succeeded) {
        raft.close();
      }
    }
  }

  private ReplicaStart(
      ReplicaConfig config,
      RaftSettings settings,
      FatalHandler fatal,
      Scheduler maintenance,
      ExecutorService background,
      DiskWatch disk,
      RaftNode raft,
      AtomicReference<Placement> placement,
      MigrationGate gate)
      throws IOException {
    String clusterId = config.placement().clusterId();
    this.config = config;
    this.raft = raft;
    this.gate = gate;
    this.catchUp =
        new CatchUp(config.limits().catchUpBytesPerSecond(), fatal, () -> disk.reserve().own());
    this.marks = new ReplicaMarks(settings.directory(), clusterId);
    this.quarantine =
        new Quarantine(config.data(), settings.directory(), clusterId, config.clock());
    this.metadataDirectory = quarantine.groupFiles(RaftGroupId.METADATA);
    quarantine.deleteLeftovers();
    boolean founding = config.founding() || marks.isFounding();
    if (founding) {
      marks.setFounding();
    }
    MetadataState restored = startMetadata(founding);
    this.metadataRuns = restored != null;
    this.metadataState = restored != null ? restored : restoreMetadata();
    gate.follow(metadataState);
    placement.set(metadataState.view().placement());
    this.dataGroups =
        new DataGroups(
            config,
            raft,
            metadataState::view,
            metadataState::catalog,
            fatal,
            maintenance,
            background,
            disk,
            catchUp);
    stopAbove(placement.get().dataRaftGroupCount());
    for (RaftGroupId id : placement.get().dataRaftGroups()) {
      startData(id, founding);
    }
    marks.clearFounding();
    this.voterReconciler = new VoterReconciler(config.self(), raft, metadataState::view);
    this.membership =
        new ReplicaMembership(
            config,
            raft,
            metadataState,
            dataGroups,
            marks,
            quarantine,
            voterReconciler,
            fatal,
            metadataRuns,
            new AddedRaftGroups(placement.get().dataRaftGroupCount(), this, fatal));
  }

  /** Returns null if the node must first join the metadata Raft group. */
  private @Nullable MetadataState startMetadata(boolean founding) throws IOException {
    RaftGroupId id = RaftGroupId.METADATA;
    if (!mayStart(id, founding)) {
      quarantine.keep(id); // A snapshot is useless without its Raft log.
      return null;
    }
    try {
      MetadataState state = restoreMetadata();
      List<NodeId> voters = MetadataVoters.founders(config.placement());
      List<NodeEndpoint> all = founders(id);
      raft.addRaftGroup(
              id,
              state,
              all.stream().filter(node -> voters.contains(node.id())).toList(),
              all.stream().filter(node -> !voters.contains(node.id())).toList())
          .join();
      return state;
    } catch (IOException | CompletionException e) {
      quarantineOrThrow(id, config.placement(), e);
      return null;
    }
  }

  private MetadataState restoreMetadata() throws IOException {
    return MetadataState.restore(
        metadataDirectory, config.placement(), config.limits(), config.clock().steady(), catchUp);
  }

  @Override
  public void start(RaftGroupId id) throws IOException {
    startData(id, false);
  }

  /**
   * Another founder may have stored fewer Raft groups than this node began with. The surplus ones
   * have no data, but their voters must not be taken for those of a Raft group that is added later.
   */
  @Override
  public void stopAbove(int count) throws IOException {
    for (int value = count + 1; value <= config.placement().dataRaftGroupCount(); value++) {
      RaftGroupId id = new RaftGroupId(value);
      dataGroups.stop(id);
      // With the mark, the Raft group has been added, and the metadata is still being replayed.
      if (!marks.hasSeen(id) && !quarantine.keep(id).isEmpty()) {
        LOG.warn(
            "raft group {}: set aside, because the cluster has {} data raft groups", id, count);
      }
    }
  }

  /** Called once for each data Raft group, when this process first knows of it. */
  private void startData(RaftGroupId id, boolean foundsCluster) throws IOException {
    Placement now = metadataState.view().placement();
    if (id.value() > now.dataRaftGroupCount()) {
      return; // The stored placement has just arrived, and has fewer Raft groups.
    }
    boolean isAdded = isAdded(id, now);
    boolean founding = isAdded ? now.isFounding(id) && !marks.hasSeen(id) : foundsCluster;
    boolean hasRaftLog = Files.exists(quarantine.raftFiles(id));
    boolean isFounder = founding && now.replicas(id).contains(config.self());
    if ((hasRaftLog || isFounder) && mayStart(id, founding)) {
      try {
        dataGroups.start(id, isAdded ? foundersOfAdded(id, now) : founders(id));
      } catch (IOException | CompletionException e) {
        quarantineOrThrow(id, now, e);
      }
    }
    if (isAdded) {
      // Not earlier: after a crash, a founder must find either its Raft log or no mark.
      marks.setSeen(id);
    }
  }

  /** Whether the Raft group came after those with which this node and the cluster began. */
  private boolean isAdded(RaftGroupId id, Placement now) {
    int initial = Math.min(config.placement().dataRaftGroupCount(), now.partitions().hashedCount());
    return id.value() > initial || marks.hasSeen(id);
  }

  /** Once the Raft group has had a leader, its Raft log names the voters. */
  private List<NodeEndpoint> foundersOfAdded(RaftGroupId id, Placement now) {
    return now.isFounding(id) && !marks.hasJoined(id)
        ? now.nodes().stream().filter(node -> now.replicas(id).contains(node.id())).toList()
        : List.of();
  }

  /**
   * A replica without a Raft log may start only in a new Raft group. Otherwise it must contact its
   * peers first.
   */
  private boolean mayStart(RaftGroupId id, boolean founding) throws IOException {
    if (marks.mustRejoin(id)) {
      List<Path> kept = quarantine.keep(id); // A crash may have interrupted the quarantine.
      LOG.warn(
          "raft group {}: the local replica was quarantined earlier and must rejoin; its files are in {}",
          id,
          kept);
      return false;
    }
    return Files.exists(quarantine.raftFiles(id))
        || (id.isMetadata() && isAlone(config.placement(), id))
        || (founding && !marks.hasJoined(id));
  }

  private void quarantineOrThrow(RaftGroupId id, Placement placement, Exception failure)
      throws IOException {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (!CorruptionClassifier.isCorruption(failure) || isAlone(placement, id)) {
      if (cause instanceof IOException e) {
        throw e;
      }
      throw new IOException("raft group " + id + " cannot start: " + cause, cause);
    }
    marks.setRejoin(id, String.valueOf(cause));
    List<Path> kept = quarantine.keep(id);
    LOG.error(
        "raft group {}: the local replica is corrupt: {}. It is quarantined in {}; this node will rebuild it from the other replicas",
        id,
        String.valueOf(cause),
        kept);
  }

  /** Returns true if there is no other replica to copy from. */
  private boolean isAlone(Placement placement, RaftGroupId id) {
    return placement.replicas(id).equals(List.of(config.self()));
  }

  private List<NodeEndpoint> founders(RaftGroupId id) {
    if (marks.hasJoined(id)) {
      return List.of();
    }
    List<NodeId> replicas = config.placement().replicas(id);
    return config.placement().nodes().stream()
        .filter(node -> replicas.contains(node.id()))
        .toList();
  }

  CatchUp catchUp() {
    return catchUp;
  }

  RaftNode raft() {
    return raft;
  }

  MetadataGroup metadata() {
    return new MetadataGroup(metadataState, raft, config.limits(), gate);
  }

  DataGroups dataGroups() {
    return dataGroups;
  }

  VoterReconciler voterReconciler() {
    return voterReconciler;
  }

  ReplicaMembership membership() {
    return membership;
  }
}

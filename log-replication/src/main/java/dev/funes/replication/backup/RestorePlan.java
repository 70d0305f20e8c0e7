package dev.funes.replication.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.MetadataVoters;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.PartitionMove;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicName;
import dev.funes.log.PartitionCheckpoint;
import dev.funes.log.SegmentPosition;
import dev.funes.log.SegmentPrefix;
import dev.funes.log.checkpoint.CheckpointManifest;
import dev.funes.log.checkpoint.CheckpointStore;
import dev.funes.log.checkpoint.ManifestPartition;
import dev.funes.raft.TermIndexed;
import dev.funes.raft.storage.RaftGroupDirectory;
import dev.funes.raft.storage.RestoredRaftLog;
import dev.funes.replication.disk.DirectoryOperations;
import dev.funes.replication.disk.PartitionFiles;
import dev.funes.replication.disk.Quarantine;
import dev.funes.replication.metadata.MetadataBackup;
import dev.funes.state.KeyedState;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import dev.funes.store.backup.BackupChunks;
import dev.funes.store.backup.BackupFile;
import dev.funes.store.backup.BackupManifest;
import dev.funes.time.HostClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Places a backup on the nodes of a new cluster. Every node computes the same plan, and writes its
 * own replicas. Not thread-safe.
 */
public final class RestorePlan implements StoredCluster {
  private final ObjectStore source;
  private final String backupId;
  private final long timeMillis;
  private final Placement configured;
  private final MetadataBackup original;
  private final long fingerprint;
  private final OffsetGap gap;
  private final boolean isMarkedSecure;
  private final Placement placement;
  private final Set<Long> topicIds = new HashSet<>();
  private final Map<RaftGroupId, List<BackupFile>> files = new HashMap<>();
  private final Map<RaftGroupId, Map<PartitionId, PartitionCheckpoint>> logs = new HashMap<>();
  private final Map<PartitionId, Long> formerEndOffsets = new HashMap<>();
  private final Map<PartitionId, Long> endOffsets = new HashMap<>();

  /**
   * Where one node's replicas go.
   *
   * @param tier the node's object store; required if {@link #hasTier}
   */
  public record Target(NodeId node, Path data, Path raftData, @Nullable ObjectStore tier) {}

  /**
   * Reads the lists of a backup, and checks that they fit together.
   *
   * @param label distinguishes restores that are otherwise alike; the same on every node
   */
  public RestorePlan(
      ObjectStore source, BackupManifest backup, Placement configured, String label, OffsetGap gap)
      throws IOException {
    this.gap = gap;
    this.source = source;
    this.backupId = backup.id();
    this.timeMillis = backup.timeMillis();
    this.configured = configured;
    this.fingerprint = fingerprint(backupId, configured, label, gap);
    BackupChunks first = new BackupChunks(source, RaftGroupId.METADATA.value());
    List<BackupFile> metadataFiles = first.files(backup);
    this.isMarkedSecure =
        metadataFiles.stream().anyMatch(file -> file.identity().equals(MetadataBackup.SECURE));
    this.original = MetadataBackup.decode(read(first, metadataFiles, MetadataBackup.FILE));
    this.placement = metadata(original.catalog()).placement();
    if (backup.parts().size() != original.dataRaftGroupCount() + 1) {
      throw StoreException.damaged(backup.id(), "it does not have every raft group");
    }
    for (RaftGroupId group : placement().dataRaftGroups()) {
      BackupChunks chunks = new BackupChunks(source, group.value());
      List<BackupFile> listed = chunks.files(backup);
      files.put(group, listed);
      CheckpointManifest manifest =
          CheckpointStore.manifest(read(chunks, listed, CheckpointStore.MANIFEST));
      Map<String, Long> sizes = new HashMap<>();
      listed.forEach(file -> sizes.put(file.name(), file.sizeBytes()));
      for (ManifestPartition each : manifest.partitions()) {
        PartitionId id = new PartitionId(each.topicId(), each.partition());
        requireListed(each, sizes);
        // A partition that is moving also has a copy, which may be shorter.
        formerEndOffsets.merge(id, each.checkpoint().endOffset(), Math::max);
        logs.computeIfAbsent(group, _ -> new HashMap<>()).put(id, each.checkpoint());
      }
    }
    endOffsets.putAll(formerEndOffsets);
    if (gap.offsets() > 0) {
      for (Topic topic : topics()) {
        topicIds.add(topic.topicId());
        endOffsets.putAll(
            gap.endOffsets(topic, catalog(), id -> formerEndOffsets.getOrDefault(id, 0L)));
      }
    }
  }

  private MetadataBackup metadata(Catalog catalog) {
    return original.placedOn(configured, fingerprint, gap.ids(), catalog);
  }

  private static long fingerprint(
      String backupId, Placement configured, String label, OffsetGap gap) {
    StringBuilder text = new StringBuilder(backupId + " " + configured.clusterId() + " " + label);
    text.append('\n').append(configured.replicationFactor());
    for (NodeEndpoint node : configured.nodes()) {
      text.append(
          " %s %s %s %s"
              .formatted(node.id(), node.clientAddress(), node.raftAddress(), node.zone()));
    }
    if (gap.offsets() > 0) {
      text.append('\n').append(gap.offsets());
    }
    return HexFormat.fromHexDigitsToLong(BackupChunks.hash(text.toString().getBytes(UTF_8)), 0, 16);
  }

  private void requireListed(ManifestPartition partition, Map<String, Long> sizes)
      throws StoreException {
    // The name becomes a directory.
    if (TopicName.problem(partition.topicName()) != null) {
      throw StoreException.damaged(backupId, "a topic has an invalid name");
    }
    Path directory = new PartitionFiles(Path.of("")).directory(partition);
    for (SegmentPosition segment : partition.checkpoint().segments()) {
      String name = PartitionFiles.name(SegmentPrefix.file(directory, segment));
      if (sizes.getOrDefault(name, -1L) != segment.positionBytes()) {
        throw StoreException.damaged(backupId, "it lacks " + name);
      }
    }
  }

  static byte[] read(BackupChunks chunks, List<BackupFile> files, String name)
      throws StoreException {
    for (BackupFile file : files) {
      if (file.name().equals(name)) {
        return chunks.read(file);
      }
    }
    throw StoreException.damaged("list of Raft group " + chunks.raftGroup(), "it lacks " + name);
  }

  public String backupId() {
    return backupId;
  }

  /** The same on all nodes, and different for another backup, cluster, label or gap. */
  public long fingerprint() {
    return fingerprint;
  }

  /** The fingerprint as a part of a key. */
  public String name() {
    return "restored-" + HexFormat.of().toHexDigits(fingerprint);
  }

  public OffsetGap gap() {
    return gap;
  }

  public Placement placement() {
    return placement;
  }

  @Override
  public long timeMillis() {
    return timeMillis;
  }

  @Override
  public Collection<Topic> topics() {
    return original.topics();
  }

  @Override
  public Catalog catalog() {
    return original.catalog();
  }

  @Override
  public boolean wasSecure() {
    return isMarkedSecure || original.showsSecurity();
  }

  /** Downloads one keyed state at a time into a temporary directory. */
  @Override
  public void forEachRaftGroup(
      BiConsumer<KeyedState, Map<PartitionId, PartitionCheckpoint>> visitor) throws IOException {
    for (RaftGroupId group : placement.dataRaftGroups()) {
      Path directory = Files.createTempDirectory("funes-restore");
      try (KeyedState state = restoreOf(group, directory).openState()) {
        visitor.accept(state, logs.getOrDefault(group, Map.of()));
      } finally {
        DirectoryOperations.deleteTree(directory);
      }
    }
  }

  private GroupRestore restoreOf(RaftGroupId group, Path directory) {
    return new GroupRestore(new BackupChunks(source, group.value()), filesOf(group), directory);
  }

  public int featureLevel() {
    return original.featureLevel();
  }

  /** Whether some records are restored into the object store instead of onto the disks. */
  public boolean hasTier() {
    return files.values().stream().flatMap(List::stream).anyMatch(TierFiles::isOfTier);
  }

  /** The size of a node's replicas, including their segments in the tier. */
  public long sizeBytes(NodeId node) {
    return filesOf(node).mapToLong(BackupFile::sizeBytes).sum();
  }

  public long diskBytes(NodeId node) {
    return filesOf(node)
        .filter(file -> !TierFiles.isOfTier(file))
        .mapToLong(BackupFile::sizeBytes)
        .sum();
  }

  private Stream<BackupFile> filesOf(NodeId node) {
    return placement().dataRaftGroupsOf(node).stream().flatMap(group -> filesOf(group).stream());
  }

  private List<BackupFile> filesOf(RaftGroupId group) {
    return files.getOrDefault(group, List.of());
  }

  /**
   * Writes and fsyncs a node's replicas, keeping what an interrupted call has downloaded.
   *
   * @param catalog that of the backup, after the gap in its schema ids
   * @param progress receives parts of {@link #sizeBytes}
   */
  public void write(Target target, Catalog catalog, LongConsumer progress) throws IOException {
    Quarantine layout =
        new Quarantine(target.data, target.raftData, placement().clusterId(), HostClock.SYSTEM);
    for (RaftGroupId group : placement().dataRaftGroupsOf(target.node)) {
      GroupRestore restore = restoreOf(group, layout.groupFiles(group));
      var checkpoint =
          new RestoredCheckpoint(
              namespace(group),
              this::formerNamespaces,
              formerEndOffsets,
              endOffsets,
              id -> gap.offsets() > 0 && placedIn(id, group));
      writeRaftLog(target, group, restore.run(target.tier, checkpoint, gap.ids(), progress));
    }
    MetadataBackup metadata = metadata(catalog);
    metadata.write(layout.groupFiles(RaftGroupId.METADATA));
    writeRaftLog(target, RaftGroupId.METADATA, metadata.at());
    DirectoryOperations.fsyncDirectory(layout.groupFiles(RaftGroupId.METADATA).getParent());
  }

  /** A Raft group may still have the partitions of a deleted topic, which have no placement. */
  private boolean placedIn(PartitionId id, RaftGroupId group) {
    return topicIds.contains(id.topicId()) && placement().raftGroupOf(id).equals(group);
  }

  private String namespace(RaftGroupId group) {
    return name() + "-" + group.value();
  }

  /**
   * The source of a move that has switched is restored with objects that only its target deletes.
   */
  private List<String> formerNamespaces(PartitionId id) {
    PartitionMove move = placement().moves().of(id);
    return move != null && move.phase() == PartitionMove.Phase.SWITCHED
        ? List.of(namespace(move.from()))
        : List.of();
  }

  private void writeRaftLog(Target target, RaftGroupId group, TermIndexed at) throws IOException {
    List<NodeId> replicas = placement.replicas(group);
    List<NodeId> voters = group.isMetadata() ? MetadataVoters.founders(placement) : replicas;
    RestoredRaftLog.write(
        RaftGroupDirectory.of(target.raftData, placement.clusterId(), group),
        at,
        placement.nodes().stream().filter(node -> voters.contains(node.id())).toList(),
        placement.nodes().stream()
            .filter(node -> replicas.contains(node.id()) && !voters.contains(node.id()))
            .toList());
  }
}

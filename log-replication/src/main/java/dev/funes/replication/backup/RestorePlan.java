package dev.funes.replication.backup;

import dev.funes.cluster.MetadataVoters;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.log.checkpoint.CheckpointStore;
import dev.funes.log.checkpoint.Manifest;
import dev.funes.raft.TermIndexed;
import dev.funes.raft.storage.RaftGroupDirectory;
import dev.funes.raft.storage.RestoredRaftLog;
import dev.funes.replication.disk.Disk;
import dev.funes.replication.disk.Quarantine;
import dev.funes.replication.metadata.MetadataBackup;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import dev.funes.store.backup.BackupFile;
import dev.funes.store.backup.BackupManifest;
import dev.funes.store.backup.Chunks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Places a backup on the nodes of a new cluster. Every node computes the same plan, and writes its
 * own replicas. One thread.
 */
public final class RestorePlan {
  private final ObjectStore source;
  private final MetadataBackup metadata;
  private final Map<RaftGroupId, List<BackupFile>> files = new HashMap<>();
  private final Map<PartitionId, Long> endOffsets = new HashMap<>();

  /**
   * Where one node's replicas go.
   *
   * @param tier the node's object store; required if {@link #hasTier}
   * @param name is the same on all nodes, and differs from that of any other restore
   */
  public record Target(
      NodeId node, Path data, Path raftData, @Nullable ObjectStore tier, String name) {}

  public RestorePlan(ObjectStore source, BackupManifest backup, Placement configured)
      throws IOException {
    this.source = source;
    Chunks first = new Chunks(source, RaftGroupId.METADATA.value());
    this.metadata =
        MetadataBackup.decode(read(first, first.files(backup), MetadataBackup.FILE))
            .placedOn(configured);
    if (backup.parts().size() != metadata.dataRaftGroupCount() + 1) {
      throw StoreException.damaged(backup.id(), "it does not have every raft group");
    }
    for (RaftGroupId group : placement().dataRaftGroups()) {
      Chunks chunks = new Chunks(source, group.value());
      List<BackupFile> listed = chunks.files(backup);
      files.put(group, listed);
      Manifest manifest = CheckpointStore.manifest(read(chunks, listed, CheckpointStore.MANIFEST));
      manifest
          .partitions()
          .forEach(
              each ->
                  endOffsets.put(
                      new PartitionId(each.topicId(), each.partition()),
                      each.checkpoint().endOffset()));
    }
  }

  private static byte[] read(Chunks chunks, List<BackupFile> files, String name)
      throws StoreException {
    for (BackupFile file : files) {
      if (file.name().equals(name)) {
        return chunks.read(file);
      }
    }
    throw StoreException.damaged("list of Raft group " + chunks.raftGroup(), "it lacks " + name);
  }

  public Placement placement() {
    return metadata.placement();
  }

  public int featureLevel() {
    return metadata.featureLevel();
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
   * @param progress receives parts of {@link #sizeBytes}
   */
  public void write(Target target, LongConsumer progress) throws IOException {
    Quarantine layout =
        new Quarantine(
            target.data, target.raftData, placement().clusterId(), InstantSource.system());
    for (RaftGroupId group : placement().dataRaftGroupsOf(target.node)) {
      GroupRestore restore =
          new GroupRestore(
              new Chunks(source, group.value()), filesOf(group), layout.groupFiles(group));
      writeRaftLog(target, group, restore.run(target, endOffsets, progress));
    }
    metadata.write(layout.groupFiles(RaftGroupId.METADATA));
    writeRaftLog(target, RaftGroupId.METADATA, metadata.at());
    Disk.forceDirectory(layout.groupFiles(RaftGroupId.METADATA).getParent());
  }

  private void writeRaftLog(Target target, RaftGroupId group, TermIndexed at) throws IOException {
    Placement placement = placement();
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

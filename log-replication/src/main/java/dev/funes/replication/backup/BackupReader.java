package dev.funes.replication.backup;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.log.checkpoint.CheckpointStore;
import dev.funes.log.checkpoint.ManifestPartition;
import dev.funes.replication.disk.DirectoryOperations;
import dev.funes.replication.metadata.MetadataBackup;
import dev.funes.state.GroupOffset;
import dev.funes.state.KeyedState;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import dev.funes.store.backup.BackupChunks;
import dev.funes.store.backup.BackupFile;
import dev.funes.store.backup.BackupManifest;
import dev.funes.transaction.AbortedTransaction;
import dev.funes.transaction.PartitionKeys;
import dev.funes.transaction.PartitionSlot;
import dev.funes.transaction.SlotRows;
import dev.funes.transaction.TransactionEnd;
import dev.funes.transaction.TransactionRecord;
import dev.funes.transaction.TransactionRows;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reads single topics of a backup, without a node. It downloads the keyed state of a Raft group
 * into a temporary directory when that is first needed. Not thread-safe.
 */
public final class BackupReader implements Closeable {
  private final ObjectStore store;
  private final BackupManifest backup;
  private final MetadataBackup metadata;
  private final Path directory;
  private final Map<RaftGroupId, Part> parts = new HashMap<>();

  /** What a backup has of one data Raft group. */
  record Part(
      BackupChunks chunks,
      Map<String, BackupFile> files,
      Map<PartitionId, ManifestPartition> partitions,
      KeyedState state) {}

  public BackupReader(ObjectStore store, BackupManifest backup) throws IOException {
    this.store = store;
    this.backup = backup;
    BackupChunks first = new BackupChunks(store, RaftGroupId.METADATA.value());
    this.metadata =
        MetadataBackup.decode(RestorePlan.read(first, first.files(backup), MetadataBackup.FILE));
    if (backup.parts().size() != metadata.dataRaftGroupCount() + 1) {
      throw StoreException.damaged(backup.id(), "it does not have every raft group");
    }
    this.directory = Files.createTempDirectory("funes-restore");
  }

  public Optional<Topic> topic(String name) {
    return metadata.topics().stream().filter(each -> each.name().equals(name)).findAny();
  }

  public ClusterView view() {
    return metadata.view();
  }

  /** The catalog as it was stored, which may not be migrated. */
  public Catalog catalog() {
    return metadata.catalog();
  }

  /** A partition that was moving is read from the Raft group that served it. */
  public BackupPartition partition(PartitionId id) throws IOException {
    Part part = part(metadata.placement().raftGroupOf(id));
    List<PartitionSlot.Open> open = new ArrayList<>();
    SlotRows.forEach(
        part.state.rows(),
        PartitionKeys.prefix(id),
        (_, slot) -> {
          if (slot instanceof PartitionSlot.Open each && each.hasRecords()) {
            open.add(each);
          }
        });
    List<AbortedTransaction> undecided = new ArrayList<>();
    for (PartitionSlot.Open slot : open) {
      if (!isCommitted(slot)) {
        undecided.add(
            new AbortedTransaction(slot.producerId(), slot.firstOffset(), Long.MAX_VALUE));
      }
    }
    return new BackupPartition(part, id, undecided);
  }

  /** A commit is acknowledged before its markers reach the partitions. */
  private boolean isCommitted(PartitionSlot.Open slot) throws IOException {
    String id = slot.transactionalId();
    TransactionRecord record =
        new TransactionRows(part(metadata.placement().raftGroupOfTransactionalId(id)).state.rows())
            .get(id);
    return record != null && commits(record, slot.producerId(), slot.number());
  }

  /** For the slots of queues, which do not name their transactional id. */
  public boolean isCommitted(long producerId, long number) throws IOException {
    for (int group = 1; group <= metadata.dataRaftGroupCount(); group++) {
      var active = new TransactionRows(part(new RaftGroupId(group)).state.rows()).active();
      if (active.values().stream().anyMatch(each -> commits(each, producerId, number))) {
        return true;
      }
    }
    return false;
  }

  private static boolean commits(TransactionRecord record, long producerId, long number) {
    TransactionEnd end = record.latest().end();
    return end != null && end.commit() && end.producerId() == producerId && end.number() == number;
  }

  /** Returns the committed offsets in a topic, by consumer group. */
  public SortedMap<String, List<GroupOffset>> offsets(Topic topic) throws IOException {
    SortedMap<String, List<GroupOffset>> found = new TreeMap<>();
    for (int number = 1; number <= metadata.dataRaftGroupCount(); number++) {
      RaftGroupId id = new RaftGroupId(number);
      KeyedState state = part(id).state;
      for (String group : state.groups()) {
        List<GroupOffset> offsets =
            state.offsets(group).stream()
                .filter(each -> each.topicId() == topic.topicId())
                .toList();
        if (!offsets.isEmpty() && metadata.placement().raftGroupOfConsumerGroup(group).equals(id)) {
          found.put(group, offsets);
        }
      }
    }
    return found;
  }

  private Part part(RaftGroupId group) throws IOException {
    Part part = parts.get(group);
    if (part == null) {
      part = download(group);
      parts.put(group, part);
    }
    return part;
  }

  private Part download(RaftGroupId group) throws IOException {
    BackupChunks chunks = new BackupChunks(store, group.value());
    List<BackupFile> listed = chunks.files(backup);
    Path staged = directory.resolve(Integer.toString(group.value()));
    Map<String, BackupFile> files = new HashMap<>();
    listed.forEach(file -> files.put(file.name(), file));
    Map<PartitionId, ManifestPartition> partitions = new HashMap<>();
    CheckpointStore.manifest(RestorePlan.read(chunks, listed, CheckpointStore.MANIFEST))
        .partitions()
        .forEach(each -> partitions.put(new PartitionId(each.topicId(), each.partition()), each));
    return new Part(
        chunks, files, partitions, new GroupRestore(chunks, listed, staged).openState());
  }

  @Override
  public void close() throws IOException {
    parts.values().forEach(part -> part.state.close());
    DirectoryOperations.deleteTree(directory);
  }
}

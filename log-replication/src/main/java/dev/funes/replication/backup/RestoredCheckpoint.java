package dev.funes.replication.backup;

import dev.funes.cluster.PartitionId;
import dev.funes.log.checkpoint.CheckpointManifest;
import dev.funes.log.checkpoint.CheckpointStore;
import dev.funes.log.checkpoint.ManifestPartition;
import dev.funes.raft.TermIndexed;
import dev.funes.replication.apply.MoveStates;
import dev.funes.replication.checkpoint.CheckpointSwitch;
import dev.funes.replication.checkpoint.Checkpointer;
import dev.funes.replication.disk.DirectoryOperations;
import dev.funes.replication.disk.PartitionFiles;
import dev.funes.replication.tier.TierRows;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import dev.funes.state.KeyedState;
import dev.funes.state.StateChanges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Writes the first checkpoint of a data Raft group in a restored or recovered cluster.
 *
 * @param namespace has the copies of the tier's objects
 * @param formerNamespaces gives those in which a partition has objects of another Raft group
 * @param formerEndOffsets of the partitions of all Raft groups, before the {@link OffsetGap}
 * @param endOffsets after it
 * @param isPlacedHere false for the copy of a moving partition, which gets the gap from its source
 */
public record RestoredCheckpoint(
    String namespace,
    Function<PartitionId, List<String>> formerNamespaces,
    Map<PartitionId, Long> formerEndOffsets,
    Map<PartitionId, Long> endOffsets,
    Predicate<PartitionId> isPlacedHere) {
  private static final int EPOCH_UNKNOWN = -1;

  /**
   * Returns the term and index of the checkpoint.
   *
   * @param directory of the Raft group, with its fsynced segments
   * @param staged has the keyed state, and is deleted
   */
  public TermIndexed write(Path directory, Path staged, CheckpointManifest manifest)
      throws IOException {
    PartitionFiles partitions = new PartitionFiles(directory.resolve(PartitionFiles.DIRECTORY));
    List<ManifestPartition> filled = new ArrayList<>();
    CheckpointStore store = new CheckpointStore(directory.resolve(Checkpointer.CHECKPOINTS));
    Path checkpoint = store.prepare(manifest.index());
    try (KeyedState state =
        KeyedState.restore(staged.resolve(Checkpointer.STATE), staged.resolve("adjusted"))) {
      MoveStates moves = new MoveStates(state.rows());
      for (ManifestPartition each : manifest.partitions()) {
        filled.add(
            withGap(each, Files.createDirectories(partitions.directory(each)), manifest, moves));
      }
      adjust(state);
      state.checkpoint(checkpoint.resolve(Checkpointer.STATE));
    }
    Files.createFile(checkpoint.resolve(CheckpointSwitch.COPIED));
    store.commit(
        manifest.index(),
        new CheckpointManifest(manifest.term(), manifest.index(), manifest.timeMillis(), filled));
    DirectoryOperations.deleteTree(staged);
    DirectoryOperations.fsyncTree(directory);
    return new TermIndexed(manifest.term(), manifest.index());
  }

  private ManifestPartition withGap(
      ManifestPartition partition, Path directory, CheckpointManifest manifest, MoveStates moves)
      throws IOException {
    PartitionId id = new PartitionId(partition.topicId(), partition.partition());
    if (!endOffsets.containsKey(id) || !isPlacedHere.test(id)) {
      return partition;
    }
    return new ManifestPartition(
        partition.topicId(),
        partition.partition(),
        partition.topicName(),
        partition.settings(),
        OffsetGap.fill(
            directory,
            partition.checkpoint(),
            endOffsets.get(id),
            Math.toIntExact(manifest.term() + moves.epochShift(id)),
            manifest.timeMillis()),
        partition.arrival());
  }

  private void adjust(KeyedState state) throws IOException {
    try (StateChanges changes = state.changes()) {
      // In the source's namespace, each cluster would delete the other's objects as orphans.
      if (!TierRows.read(state.rows()).isEmpty()) {
        TierRows.setNamespace(changes.rows(), namespace);
      } else {
        TierRows.clearNamespace(changes.rows());
      }
      TierRows.adoptInherited(state.rows(), changes.rows());
      MoveStates.replaceNamespaces(state.rows(), changes.rows(), formerNamespaces);
      // A client may also have committed an offset beyond the end.
      for (String group : state.groups()) {
        for (GroupOffset each : state.offsets(group)) {
          PartitionId id = new PartitionId(each.topicId(), each.partition());
          CommittedOffset offset = each.offset();
          long next =
              OffsetGap.groupOffset(
                  offset.offset(),
                  formerEndOffsets.getOrDefault(id, 0L),
                  endOffsets.getOrDefault(id, 0L));
          if (next != offset.offset()) {
            changes.putOffset(
                group,
                each.topicId(),
                each.partition(),
                new CommittedOffset(
                    next, EPOCH_UNKNOWN, offset.metadata(), offset.commitTimeMillis()));
          }
        }
      }
      state.write(changes, state.appliedIndex());
    }
  }
}

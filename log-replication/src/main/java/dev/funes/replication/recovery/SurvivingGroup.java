package dev.funes.replication.recovery;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.log.checkpoint.Checkpoint;
import dev.funes.log.checkpoint.CheckpointManifest;
import dev.funes.log.checkpoint.CheckpointStore;
import dev.funes.log.checkpoint.ManifestPartition;
import dev.funes.raft.TermIndexed;
import dev.funes.raft.storage.RaftGroupDirectory;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.apply.DataGroupState;
import dev.funes.replication.backup.RestoredCheckpoint;
import dev.funes.replication.checkpoint.CatchUp;
import dev.funes.replication.checkpoint.Checkpointer;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.EntryReply;
import dev.funes.replication.command.MalformedEntryException;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.UnknownCommandException;
import dev.funes.replication.disk.DirectoryOperations;
import dev.funes.replication.disk.LocalPartitions;
import dev.funes.replication.disk.PartitionFiles;
import dev.funes.state.StateChanges;
import dev.funes.time.ClusterTime;
import dev.funes.time.HostClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The working copy of one data Raft group, with its whole Raft log applied. Not thread-safe. */
final class SurvivingGroup implements AutoCloseable {
  private static final int OPEN_FILES_MAX = 32;

  private final RaftGroupId id;
  private final Path directory;
  private final DataGroupState state;
  private final Map<PartitionId, NavigableSet<Long>> removedBatches = new HashMap<>();
  private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
  private TermIndexed last;
  private boolean isMissing;
  private long purgedMillis;
  private long lastMillis;
  private boolean closed;

  /** Opens the directory. If that is empty, the Raft group is missing. */
  SurvivingGroup(RaftGroupId id, Path directory) throws IOException {
    this.id = id;
    this.directory = directory;
    var context =
        new DataGroupState.Context(
            ReplicaLimits.DEFAULTS,
            ClusterTime.of(HostClock.SYSTEM),
            Runnable::run,
            (message, cause) -> failure.set(new IOException(message, cause)),
            () -> OPEN_FILES_MAX,
            () -> false,
            CatchUp.offline());
    this.state = DataGroupState.restore(id, directory, context, _ -> {});
    this.last = state.latestCheckpoint();
    this.isMissing = last.index() < 0;
  }

  /**
   * Also applies the entries that this node did not know to be committed, because they may have
   * been acknowledged. The reader then gets all retained entries, including those before the
   * checkpoint.
   */
  void replay(RaftGroupDirectory log, Consumer<DataEntry> reader) throws IOException {
    Checkpoint newest = new CheckpointStore(directory.resolve(Checkpointer.CHECKPOINTS)).newest();
    purgedMillis = newest == null ? 0 : newest.manifest().timeMillis();
    state.foundUpTo(Long.MAX_VALUE);
    last = log.replay(state, Long.MAX_VALUE);
    isMissing = last.index() < 0;
    log.read((at, command) -> {
      purgedMillis = at.index() == 0 ? 0 : purgedMillis;
      DataEntry entry = command == null || at.index() > last.index() ? null : decode(command);
      if (entry != null) {
        purgedMillis = Math.min(purgedMillis, entry.timeMillis());
        lastMillis = entry.timeMillis();
        reader.accept(entry);
      }
    });
    lastMillis = Math.max(lastMillis, purgedMillis);
  }

  private static @Nullable DataEntry decode(ByteBuffer command) {
    try {
      return DataEntry.decode(command);
    } catch (MalformedEntryException | UnknownCommandException e) {
      return null; // Apply has skipped it too.
    }
  }

  RaftGroupId id() {
    return id;
  }

  DataGroupState state() {
    return state;
  }

  TermIndexed last() {
    return last;
  }

  boolean isMissing() {
    return isMissing;
  }

  /** The Raft log has all entries after this time. */
  long purgedMillis() {
    return purgedMillis;
  }

  /** The time of the last change, or 0. */
  long lastMillis() {
    return lastMillis;
  }

  /** Ends unfinished rewrites and split batches, as a new leader does. */
  void enterTerm(long term) throws IOException {
    last = new TermIndexed(term, last.index());
    apply(new Command.ExpireSlots(0));
  }

  void apply(Command command) throws IOException {
    last = new TermIndexed(last.term(), last.index() + 1);
    ByteBuffer entry = new DataEntry(HostClock.SYSTEM.millis(), List.of(command)).encode();
    Outcome outcome =
        EntryReply.decode(state.apply(last.term(), last.index(), entry)).outcomes().getFirst();
    if (!(outcome instanceof Outcome.Done
        || outcome instanceof Outcome.Appended
        || outcome instanceof Outcome.RowsChanged)) {
      throw new IOException("raft group " + id + ": " + command + " failed: " + outcome);
    }
  }

  void change(Consumer<StateChanges> change) throws IOException {
    try (StateChanges changes = state.keyed().changes()) {
      change.accept(changes);
      state.keyed().write(changes, state.keyed().appliedIndex());
    }
  }

  /** Visits the local batches of a partition, from the segment with an offset on, unverified. */
  void forEachBatch(PartitionId partitionId, long fromOffset, SegmentBatches.Visitor visitor)
      throws IOException {
    LocalPartitions.Partition partition = state.partitions().partition(partitionId);
    if (partition != null) {
      SegmentBatches.forEach(
          files().directory(partitionId, partition.topicName(), partition.arrival()),
          partition.log().checkpoint(),
          fromOffset,
          visitor);
    }
  }

  /** Has {@link #finish} replace a batch with a filler. */
  void removeBatch(PartitionId partition, long baseOffset) {
    removedBatches.computeIfAbsent(partition, _ -> new TreeSet<>()).add(baseOffset);
  }

  /** Closes the state, and leaves one durable checkpoint that needs no Raft log. */
  TermIndexed finish(RestoredCheckpoint checkpoint) throws IOException {
    Path staged = Files.createDirectories(directory.resolve("restore.tmp"));
    DataGroupState.Capture capture = state.capture(staged.resolve(Checkpointer.STATE));
    capture.release().run();
    state.partitions().force(state.partitions().positions());
    close();
    DirectoryOperations.deleteTree(directory.resolve(Checkpointer.CHECKPOINTS));
    List<ManifestPartition> partitions = new ArrayList<>();
    Set<Path> listed = new HashSet<>();
    for (ManifestPartition each : capture.manifest().partitions()) {
      var removed =
          removedBatches.getOrDefault(
              new PartitionId(each.topicId(), each.partition()), new TreeSet<>());
      listed.add(files().directory(each));
      partitions.add(
          new ManifestPartition(
              each.topicId(),
              each.partition(),
              each.topicName(),
              each.settings(),
              SegmentBatches.remove(files().directory(each), each.checkpoint(), removed),
              each.arrival()));
    }
    for (Path each :
        DirectoryOperations.list(
            Files.createDirectories(directory.resolve(PartitionFiles.DIRECTORY)))) {
      if (!listed.contains(each)) {
        DirectoryOperations.deleteTree(each);
      }
    }
    return checkpoint.write(
        directory,
        staged,
        new CheckpointManifest(
            last.term(), last.index(), capture.manifest().timeMillis(), partitions));
  }

  private PartitionFiles files() {
    return new PartitionFiles(directory.resolve(PartitionFiles.DIRECTORY));
  }

  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      state.abandon();
    }
    IOException failed = failure.getAndSet(null);
    if (failed != null) {
      throw failed;
    }
  }
}

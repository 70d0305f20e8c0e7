package dev.funes.replication.recovery;

import static java.util.Objects.requireNonNull;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.ClusterMembers;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.log.CorruptLogException;
import dev.funes.log.PartitionCheckpoint;
import dev.funes.raft.CorruptRaftLogException;
import dev.funes.raft.TermIndexed;
import dev.funes.raft.storage.RaftGroupDirectory;
import dev.funes.raft.storage.RestoredRaftLog;
import dev.funes.replication.backup.OffsetGap;
import dev.funes.replication.backup.RestoredCheckpoint;
import dev.funes.replication.backup.StoredCluster;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.disk.DirectoryOperations;
import dev.funes.replication.disk.Quarantine;
import dev.funes.replication.metadata.MetadataBackup;
import dev.funes.replication.metadata.MetadataState;
import dev.funes.state.CorruptStateException;
import dev.funes.state.KeyedState;
import dev.funes.state.RowRange;
import dev.funes.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the replicas of a new cluster in a working directory, with the surviving node as their
 * only voter. It changes none of that node's files. Not thread-safe.
 */
public final class RecoveryPlan implements StoredCluster, AutoCloseable {
  /** A data directory, and the directory of its Raft logs. */
  public record NodeFiles(Path data, Path raftData) {}

  /**
   * The inputs of a recovery.
   *
   * @param configured the nodes of the new cluster
   * @param members of the new cluster, with its UUID
   * @param queueRows gives the rows that queues have for a partition
   */
  public record Request(
      NodeEndpoint self,
      Placement configured,
      ClusterMembers members,
      NodeFiles source,
      NodeFiles target,
      @Nullable ObjectStore tier,
      BiFunction<PartitionId, Catalog, List<RowRange>> queueRows,
      QueueSlotRows queueSlots) {}

  /** What the node has of a data Raft group. The time of its last change is 0 if there was none. */
  public record GroupSummary(
      RaftGroupId id, boolean isMissing, int partitions, int consumerGroups, long lastMillis) {}

  private final Request request;
  private final MetadataState metadata;
  private final RecoveryNotes notes = new RecoveryNotes();
  private final Map<RaftGroupId, SurvivingGroup> groups = new TreeMap<>();
  private final TierCopy tier;
  private Placement placement;
  private long term;
  private OffsetGap gap = OffsetGap.NONE;

  /** Reads the metadata. {@link #prepare} must follow. */
  public RecoveryPlan(Request request) throws IOException {
    this.request = request;
    this.tier = new TierCopy(request.tier);
    this.placement = request.configured;
    this.metadata =
        MetadataState.offline(
            Quarantine.groupFiles(request.source.data, RaftGroupId.METADATA), placement);
    TermIndexed last =
        raftLog(request.source, RaftGroupId.METADATA).replay(metadata, Long.MAX_VALUE);
    if (!former().members().founded()) {
      throw new IOException(
          request.source.data + ": has no metadata of a cluster, so it cannot be recovered");
    }
    checkEnd(RaftGroupId.METADATA, last);
  }

  /** Chooses the gap of a recovery. */
  @FunctionalInterface
  public interface GapChoice {
    /** May use {@link #former} and {@link #timeMillis}. */
    OffsetGap choose(RecoveryPlan plan) throws IOException;
  }

  /** Replays and repairs the data Raft groups. */
  public void prepare(GapChoice choice) throws IOException {
    var partitions =
        new PartitionRepair(former(), id -> request.queueRows.apply(id, catalog()), notes);
    var transactions = new TransactionHistory();
    for (int value = 1;
        value <= former().placement().readyRaftGroupCount()
            || raftLog(request.source, new RaftGroupId(value)).exists();
        value++) {
      open(
          new RaftGroupId(value),
          entry -> {
            partitions.read(entry);
            transactions.read(entry);
          });
    }
    gap = choice.choose(this);
    term += gap.ids();
    for (SurvivingGroup group : groups.values()) {
      group.enterTerm(term);
    }
    placement =
        new Placement(
                placement.clusterId(),
                placement.nodes(),
                placement.replicationFactor(),
                groups.size())
            .withPartitions(partitions.run(groups));
    ClusterView view = former().with(placement, request.members);
    new TransactionRepair(groups, view, catalog(), transactions, request.queueSlots, notes).run();
    for (SurvivingGroup group : groups.values()) {
      tier.plan(group, namespace(group.id()), view, notes);
      if (group.isMissing()) {
        noteMissing(group);
      }
    }
  }

  private void open(RaftGroupId id, Consumer<DataEntry> reader) throws IOException {
    Path directory = Quarantine.groupFiles(request.target.data, id);
    try {
      WorkingCopy.create(Quarantine.groupFiles(request.source.data, id), directory);
      SurvivingGroup group = new SurvivingGroup(id, directory);
      groups.put(id, group);
      group.replay(raftLog(request.source, id), reader);
      checkEnd(id, group.last());
      removeMissingBatches(group);
    } catch (CorruptLogException | CorruptStateException | CorruptRaftLogException e) {
      notes.loss(
          "raft group %s is corrupt: %s"
              .formatted(
                  id,
                  String.valueOf(e.getMessage())
                      .replace(request.target.data.toString(), request.source.data.toString())));
      SurvivingGroup opened = groups.remove(id);
      if (opened != null) {
        opened.close();
      }
      DirectoryOperations.deleteTree(directory);
      groups.put(id, new SurvivingGroup(id, directory));
    }
  }

  private void checkEnd(RaftGroupId id, TermIndexed last) throws IOException {
    term = Math.max(term, last.term());
    long applied = raftLog(request.source, id).appliedIndex();
    if (last.index() < applied) {
      notes.loss(
          "the Raft log of raft group %s is corrupt, and lacks at least %d entries"
              .formatted(id, applied - last.index()));
    }
  }

  /** No other replica is left to repair a direct append of which the node has only the header. */
  private void removeMissingBatches(SurvivingGroup group) throws IOException {
    for (var each : group.state().data().missing().takeSettled(_ -> true).entrySet()) {
      PartitionId id = each.getKey().partition();
      group.forEachBatch(
          id,
          each.getValue(),
          batch -> {
            if (!batch.crcMatches()) {
              group.removeBatch(id, batch.baseOffset());
              notes.loss(
                  "%s has corrupt or missing batches near offset %d, which are left out"
                      .formatted(RecoveryNotes.name(former(), id), each.getValue()));
            }
          });
    }
  }

  private void noteMissing(SurvivingGroup group) {
    List<String> partitions =
        group.state().partitions().all().stream()
            .map(each -> RecoveryNotes.name(former(), each.id()))
            .sorted()
            .toList();
    notes.loss(
        "the node lacks raft group "
            + group.id()
            + (placement.hashedRaftGroups().contains(group.id())
                ? ", with its share of the consumer groups, sessions and transactions"
                : "")
            + (partitions.isEmpty()
                ? ""
                : "; these partitions start empty: " + RecoveryNotes.list(partitions)));
  }

  private long endOffset(PartitionId id) {
    return requireNonNull(groupOf(id).state().partitions().log(id)).endOffset();
  }

  private SurvivingGroup groupOf(PartitionId id) {
    return requireNonNull(groups.get(placement.raftGroupOf(id)));
  }

  /** The metadata of the old cluster. */
  public ClusterView former() {
    return metadata.view();
  }

  /** The time of the last change in any data Raft group, or 0 if there was none. */
  @Override
  public long timeMillis() {
    return groups.values().stream().mapToLong(SurvivingGroup::lastMillis).max().orElse(0);
  }

  @Override
  public Collection<Topic> topics() {
    return former().topics();
  }

  @Override
  public Catalog catalog() {
    return metadata.catalog();
  }

  @Override
  public boolean wasSecure() {
    return metadata.capture().showsSecurity();
  }

  @Override
  public void forEachRaftGroup(
      BiConsumer<KeyedState, Map<PartitionId, PartitionCheckpoint>> visitor) {
    for (SurvivingGroup group : groups.values()) {
      Map<PartitionId, PartitionCheckpoint> logs = new HashMap<>();
      group
          .state()
          .partitions()
          .all()
          .forEach(each -> logs.put(each.id(), each.log().checkpoint()));
      visitor.accept(group.state().keyed(), logs);
    }
  }

  public OffsetGap gap() {
    return gap;
  }

  public RecoveryNotes notes() {
    return notes;
  }

  public List<GroupSummary> groups() {
    return groups.values().stream()
        .map(each ->
            new GroupSummary(
                each.id(),
                each.isMissing(),
                each.state().partitions().all().size(),
                each.state().keyed().groups().size(),
                each.lastMillis()))
        .toList();
  }

  /** The size of the tiered segments that {@link #write} copies. */
  public long tierBytes() {
    return tier.sizeBytes();
  }

  /**
   * Completes and fsyncs the target.
   *
   * @param catalog the former one, after the gap in its schema ids
   * @param progress counts towards {@link #tierBytes}
   */
  public void write(Catalog catalog, LongConsumer progress) throws IOException {
    tier.run(progress);
    Map<PartitionId, Long> formerEnds = new HashMap<>();
    Map<PartitionId, Long> ends = new HashMap<>();
    for (Topic topic : topics()) {
      topic.partitions().forEach(id -> formerEnds.put(id, endOffset(id)));
      ends.putAll(gap.endOffsets(topic, catalog, this::endOffset));
    }
    for (SurvivingGroup group : groups.values()) {
      writeRaftLog(
          group.id(),
          group.finish(
              new RestoredCheckpoint(
                  namespace(group.id()), _ -> List.of(), formerEnds, ends, _ -> true)));
    }
    MetadataBackup recovered =
        metadata.capture().recovered(placement, request.members, term, gap.ids(), catalog);
    recovered.write(
        Files.createDirectories(Quarantine.groupFiles(request.target.data, RaftGroupId.METADATA)));
    writeRaftLog(RaftGroupId.METADATA, recovered.at());
    DirectoryOperations.fsyncTree(request.target.data);
  }

  private void writeRaftLog(RaftGroupId id, TermIndexed at) throws IOException {
    RestoredRaftLog.write(raftLog(request.target, id), at, List.of(request.self), List.of());
  }

  private RaftGroupDirectory raftLog(NodeFiles files, RaftGroupId id) {
    return RaftGroupDirectory.of(files.raftData, request.configured.clusterId(), id);
  }

  private String namespace(RaftGroupId id) {
    return "recovered-" + request.members.uuid() + "-" + id;
  }

  @Override
  public void close() throws IOException {
    for (SurvivingGroup group : groups.values()) {
      group.close();
    }
  }
}

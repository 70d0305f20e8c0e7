package dev.funes.broker.group.coordinator;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.group.ClassicRecord;
import dev.funes.group.GroupRecord;
import dev.funes.group.StoredGroup;
import dev.funes.log.LogSettings;
import dev.funes.replication.command.OffsetUpdate;
import dev.funes.replication.command.Outcome;
import dev.funes.state.HistoryEntry;
import dev.funes.transaction.StagedOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Keeps records in memory, and lets the test decide the outcome of each update. */
final class FakeGroupStore implements GroupStore {
  /** An update that the coordinator has proposed. */
  record Update(
      String group, long expectedVersion, GroupRecord next, CompletableFuture<Outcome> outcome) {}

  static final RaftGroupId RAFT_GROUP = new RaftGroupId(1);

  final BlockingQueue<Update> updates = new LinkedBlockingQueue<>();
  volatile List<StagedOffset> staged = List.of();
  final Map<String, GroupRecord> records = new ConcurrentHashMap<>();
  final Map<String, ClassicRecord> classicRecords = new ConcurrentHashMap<>();
  volatile boolean appliesAtOnce;
  volatile int leadership = 1;
  volatile ClusterView view =
      ClusterView.empty(
          Placement.of("test", List.of(new NodeEndpoint(new NodeId(1), "127.0.0.1", 1, 2))));

  void topic(String name, int partitionCount) {
    view = view.with(new Topic(name, view.lastTopicId() + 1, partitionCount, LogSettings.DEFAULTS));
  }

  Update next() throws InterruptedException {
    Update update = updates.poll(20, TimeUnit.SECONDS);
    if (update == null) {
      throw new AssertionError("expected an update");
    }
    return update;
  }

  /** Applies the update if its expected version matches. */
  void apply(Update update) {
    GroupRecord known = records.get(update.group);
    long version = known == null ? 0 : known.version();
    if (version == update.expectedVersion) {
      records.put(update.group, update.next);
      update.outcome.complete(new Outcome.GroupUpdated(update.next.version(), 0));
    } else {
      update.outcome.complete(new Outcome.VersionConflict(version));
    }
  }

  @Override
  public int leadership(RaftGroupId raftGroup) {
    return leadership;
  }

  @Override
  public NodeId leader(RaftGroupId raftGroup) {
    return new NodeId(2);
  }

  @Override
  public RaftGroupId raftGroup(String group) {
    return RAFT_GROUP;
  }

  @Override
  public ClusterView view() {
    return view;
  }

  @Override
  public List<String> groups(RaftGroupId raftGroup) {
    return List.copyOf(records.keySet());
  }

  @Override
  public @Nullable GroupRecord record(String group) {
    return records.get(group);
  }

  @Override
  public @Nullable ClassicRecord runningClassic(String group) {
    return classicRecords.get(group);
  }

  /** Succeeds at once. */
  @Override
  public CompletableFuture<Outcome> migrate(String group, StoredGroup next) {
    classicRecords.compute(group, (_, _) -> next instanceof ClassicRecord classic ? classic : null);
    records.put(group, next.asNative());
    return CompletableFuture.completedFuture(new Outcome.GroupUpdated(next.version(), 0));
  }

  @Override
  public boolean exists(String group) {
    return records.containsKey(group);
  }

  @Override
  public @Nullable Long offset(String group, PartitionId partition) {
    return null;
  }

  @Override
  public List<StagedOffset> staged(String group) {
    return staged;
  }

  @Override
  public @Nullable HistoryEntry history(String group, long id) {
    return null;
  }

  @Override
  public CompletableFuture<Outcome> update(
      String group, long expectedVersion, GroupRecord next, @Nullable OffsetUpdate offsets) {
    Update update = new Update(group, expectedVersion, next, new CompletableFuture<>());
    if (appliesAtOnce) {
      apply(update);
    } else {
      updates.add(update);
    }
    return update.outcome;
  }

  @Override
  public CompletableFuture<Outcome> delete(String group, long expectedVersion) {
    records.remove(group);
    return CompletableFuture.completedFuture(new Outcome.Done());
  }

  @Override
  public int membersMax() {
    return 5_000;
  }
}

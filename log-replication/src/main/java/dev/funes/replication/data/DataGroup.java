package dev.funes.replication.data;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import dev.funes.log.PartitionLog;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.node.RaftNode;
import dev.funes.replication.apply.DataGroupState;
import dev.funes.replication.apply.OwnedRows;
import dev.funes.replication.apply.PartitionSlots;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.DropPartition;
import dev.funes.replication.command.Command.OpenSlot;
import dev.funes.replication.command.Command.PutPartition;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Busy;
import dev.funes.replication.command.Outcome.NotLeader;
import dev.funes.replication.command.Outcome.UnknownPartition;
import dev.funes.replication.command.RowCommand;
import dev.funes.replication.propose.BulkThrottle;
import dev.funes.replication.propose.DirectAppends;
import dev.funes.replication.propose.EntryBatcher;
import dev.funes.state.KeyedState;
import dev.funes.transaction.AbortedTransaction;
import dev.funes.transaction.PartitionSlot;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One data raft group on this node: many partitions, and the stored offsets of many consumer
 * groups.
 *
 * <p>Thread-safe. Futures complete on the apply thread of the raft group or on a timer thread: what
 * hangs on them must be quick and must not block, or be told an executor.
 */
public final class DataGroup {

  private final RaftGroupId id;
  private final DataGroupState state;
  private final RaftNode raft;
  private final Supplier<ClusterView> views;
  private final boolean hasObjectStore;
  private final EntryBatcher batcher;
  private final RowWindow rowWindow = new RowWindow(command -> propose(command, false));

  // Whoever makes or drops partitions looks at the view and queues the command under this lock, so
  // that the Raft log has these commands in the order of the views.
  private final Object placing = new Object();
  private final AtomicInteger leadership = new AtomicInteger();
  private volatile int leadershipThatKnowsTopics = -1;

  DataGroup(
      RaftGroupId id,
      DataGroupState state,
      RaftNode raft,
      Supplier<ClusterView> views,
      ReplicaConfig config,
      Supplier<BulkThrottle.Others> others) {
    this.id = id;
    this.state = state;
    this.raft = raft;
    this.views = views;
    this.hasObjectStore = config.hasObjectStore();
    this.batcher =
        new EntryBatcher(
            id.toString(),
            new DirectAppends(
                partition -> state.partitions().partition(partition),
                close -> state.slots().writesMarker(close),
                () -> raft.leaderTerm(id),
                (command, data) -> raft.submit(id, command, data),
                config.limits().directAppendBytes()),
            config.clock(),
            config.limits(),
            new BulkThrottle(others, System::nanoTime),
            raft.stageTimes());
  }

  public RaftGroupId id() {
    return id;
  }

  /** Whether this node leads the raft group and takes commands for it. */
  public boolean leads() {
    return state.leads();
  }

  /** The Raft term in which this node leads and has applied all earlier terms; otherwise -1. */
  public long readyTerm() {
    long term = raft.leaderTerm(id);
    return raft.isLeaderReady(id) && raft.leaderTerm(id) == term ? term : -1;
  }

  /** Who leads, as far as this node knows. */
  public @Nullable NodeId leader() {
    return raft.leader(id);
  }

  public RaftGroupStatus status() {
    return raft.status(id);
  }

  /** The log of a partition; null when it is not here, or not yet. */
  public @Nullable PartitionLog log(PartitionId partition) {
    return state.partitions().log(partition);
  }

  /** Stored offsets and what is known of producers, as applied on this node. */
  public KeyedState state() {
    return state.keyed();
  }

  /** The rows of queues, as applied on this node. Do not keep the result across leaderships. */
  public OwnedRows rows() {
    return new OwnedRows(state().rows());
  }

  /**
   * Returns the aborted transactions that overlap the offsets [from, to), sorted by first offset.
   * The result is complete for batches that were read below the stable offset, provided that
   * afterwards {@link #log} is still the same object and still holds them.
   */
  public List<AbortedTransaction> abortedTransactions(PartitionId partition, long from, long to) {
    return slots().aborted(partition, from, to);
  }

  /** Returns the open slots of a partition, sorted by producer id. */
  public List<PartitionSlot.Open> openSlots(PartitionId partition) {
    return slots().open(partition);
  }

  /** Returns null unless the producer has an open slot in the partition. */
  public PartitionSlot.@Nullable Open openSlot(PartitionId partition, long producerId) {
    return slots().open(partition, producerId);
  }

  /**
   * Returns false if the partition has never had a transactional batch. Call it after reading the
   * batches or offsets in question.
   */
  public boolean hasMarkers(PartitionId partition) {
    return slots().hasMarkers(partition);
  }

  private PartitionSlots slots() {
    return state.slots();
  }

  /** For pausing proposals. Commands must be proposed through this class. */
  public EntryBatcher batcher() {
    return batcher;
  }

  /** Bytes of commands that wait or are in flight. */
  public long pendingBytes() {
    return batcher.pendingBytes();
  }

  /** When it is done, everything that was committed before the call is applied here. */
  public CompletableFuture<Void> readBarrier() {
    return raft.readBarrier(id);
  }

  /**
   * Proposes a command. Its bytes must not change until the outcome is known.
   *
   * @throws IllegalArgumentException when a text in the command is longer than 65,535 bytes
   */
  public CompletableFuture<Outcome> propose(Command command) {
    return command instanceof RowCommand rows ? rowWindow.propose(rows) : propose(command, false);
  }

  private CompletableFuture<Outcome> propose(Command command, boolean oneFollows) {
    if (!state.leads()) {
      return CompletableFuture.completedFuture(new NotLeader(raft.leader(id), false));
    }
    return batcher.propose(command, oneFollows);
  }

  /**
   * Appends a batch, and makes the partition first when the topic is so new that it is not here.
   *
   * @param oneFollows as for {@link dev.funes.replication.node.Replica#append}
   */
  public CompletableFuture<Outcome> append(Command.OfPartition append, boolean oneFollows) {
    return proposeTo(append.partition(), append, oneFollows);
  }

  /** Opens a slot, creating the partition like {@link #append}. A batch must follow at once. */
  public CompletableFuture<Outcome> open(OpenSlot open) {
    return proposeTo(open.partition(), open, true);
  }

  private CompletableFuture<Outcome> proposeTo(
      PartitionId partition, Command command, boolean oneFollows) {
    if (!state.leads() || log(partition) != null) {
      return propose(command, oneFollows);
    }
    synchronized (placing) {
      ClusterView view = views.get();
      Topic topic = view.topic(partition.topicId());
      if (isDeleted(view, partition.topicId())
          || (topic != null && !topic.hasPartition(partition.partition()))) {
        return CompletableFuture.completedFuture(new UnknownPartition());
      }
      if (topic == null || !knowsTopics() || !view.placement().raftGroupOf(partition).equals(id)) {
        // The partition is committed, but newer than this view or the one that chose this group.
        return CompletableFuture.completedFuture(new Busy(EntryBatcher.BUSY_RETRY_MILLIS));
      }
      // Its outcome is that of the command behind it.
      var _ = propose(new PutPartition(partition, topic.name(), settingsOf(topic)));
      return propose(command);
    }
  }

  /** Makes or alters the partition as the newest view says; null when it says nothing of it. */
  @Nullable CompletableFuture<Outcome> put(PartitionId partition) {
    synchronized (placing) {
      Topic topic = views.get().topic(partition.topicId());
      return topic == null
          ? null
          : propose(new PutPartition(partition, topic.name(), settingsOf(topic)));
    }
  }

  /** The configs of tiered storage have no effect until the cluster can use them. */
  LogSettings settingsOf(Topic topic) {
    return hasObjectStore && views.get().featureLevel() >= FeatureLevel.GROWTH
        ? topic.tieredPartitionSettings()
        : topic.partitionSettings();
  }

  /** True if a partition has segments in an object store, but this node has none configured. */
  boolean lacksObjectStore() {
    return !hasObjectStore
        && state.partitions().all().stream().anyMatch(each -> !each.log().tier().isEmpty());
  }

  /** Drops the partition when its topic is gone from the newest view; null when it is not. */
  @Nullable CompletableFuture<Outcome> drop(PartitionId partition) {
    synchronized (placing) {
      return isDeleted(views.get(), partition.topicId())
          ? propose(new DropPartition(partition))
          : null;
    }
  }

  /** A topic that this view is too old to know is not a deleted one. */
  static boolean isDeleted(ClusterView view, long topicId) {
    return topicId <= view.lastTopicId() && view.topic(topicId) == null;
  }

  /**
   * A new leader makes and drops no partitions before its view is at least as new as the one that
   * leaders before it acted on: else it would bring back what they dropped.
   */
  boolean knowsTopics() {
    return leadershipThatKnowsTopics == leadership.get();
  }

  /** The view is new enough for a leadership that was in force when it was asked for. */
  void knowsTopics(int leadership) {
    leadershipThatKnowsTopics = leadership;
  }

  /** Grows with each change of leadership. */
  public int leadership() {
    return leadership.get();
  }

  void leadershipChanged() {
    leadership.incrementAndGet();
  }

  public DataGroupState groupState() {
    return state;
  }

  /** What was not sent when leadership was lost is surely not written. */
  void refuseQueued() {
    batcher.refuseQueued(new NotLeader(raft.leader(id), false));
  }

  void close() {
    batcher.close();
  }
}

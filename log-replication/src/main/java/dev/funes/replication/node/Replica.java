package dev.funes.replication.node;

import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import dev.funes.log.PartitionLog;
import dev.funes.raft.FatalHandler;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RaftSettings;
import dev.funes.replication.TierLimits;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.NotLeader;
import dev.funes.replication.command.Outcome.UnknownPartition;
import dev.funes.replication.compaction.Compactor;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.data.ReplicaConfig;
import dev.funes.replication.data.RetentionFloor;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.replication.disk.DiskReserve.Shortage;
import dev.funes.replication.metadata.CatalogOutcome;
import dev.funes.replication.metadata.MetadataGroup;
import dev.funes.replication.metadata.TopicOutcome;
import dev.funes.replication.remote.RemoteReader;
import dev.funes.replication.remote.TieredStorage;
import dev.funes.replication.scrub.Scrubber;
import dev.funes.replication.stall.ReplicaStalls;
import dev.funes.store.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Everything of one node below the API: its raft groups, the partitions and stored offsets that
 * they carry, and the cluster's topics.
 *
 * <p>Thread-safe. Futures complete on the apply thread of a raft group, on a timer thread, or in
 * the call itself: what hangs on them must be quick and must not block, or be told an executor.
 */
public final class Replica implements AutoCloseable {

  private final ReplicaConfig config;
  private final ReplicaParts parts;
  private final Scrubber scrubber;
  private final Compactor compactor;
  private volatile @Nullable TieredStorage tieredStorage;
  private final ReplicaMonitor monitor;

  private Replica(ReplicaConfig config, ReplicaParts parts, FatalHandler fatal) {
    this.config = config;
    this.parts = parts;
    this.monitor = new ReplicaMonitor(parts);
    this.scrubber =
        new Scrubber(
            config.self().toString(),
            parts::dataGroups,
            config.limits().scrub(),
            config.data().resolve("repair"),
            fatal);
    this.compactor =
        new Compactor(config, parts::dataGroups, parts.metadata(), parts.diskReserve(), scrubber);
  }

  /**
   * Goes back to the newest checkpoints, joins the raft groups of this node, and lets them apply
   * the rest. Returns before that is done and before there are leaders.
   *
   * @param fatal is told when this node cannot be a correct replica any more
   * @throws IOException names the file or address at fault
   */
  public static Replica start(ReplicaConfig config, FatalHandler fatal) throws IOException {
    return start(config, RaftSettings.in(config.data().resolve("raft")), fatal);
  }

  /** As {@link #start(ReplicaConfig, FatalHandler)}, with other settings of the raft groups. */
  public static Replica start(ReplicaConfig config, RaftSettings settings, FatalHandler fatal)
      throws IOException {
    Replica replica = new Replica(config, ReplicaParts.start(config, settings, fatal), fatal);
    replica.compactor.start();
    return replica;
  }

  public NodeId self() {
    return config.self();
  }

  public Path dataDirectory() {
    return config.data();
  }

  /** The directory of the Raft logs, which may be on another disk. */
  public Path raftDirectory() {
    return parts.raft().directory();
  }

  /** Where this node is reached. */
  public NodeEndpoint endpoint() {
    return config.endpoint();
  }

  /** Where the raft groups should be, as this node has applied it; see {@link #view}. */
  public Placement placement() {
    return view().placement();
  }

  /** What this node keeps of consumer groups: their records, stored offsets and bookmarks. */
  public ConsumerGroups consumerGroups() {
    return new ConsumerGroups(this, config.limits().groups());
  }

  /** The topics as this node has applied them; maybe behind the leader. */
  public ClusterView view() {
    return parts.metadata().view();
  }

  /**
   * A view with everything that was committed before the call. Fails with {@link
   * dev.funes.raft.RaftUnavailableException} when the metadata raft group has no quorum.
   */
  public CompletableFuture<ClusterView> syncedView() {
    return parts.metadata().syncedView();
  }

  public MetadataGroup metadata() {
    return parts.metadata();
  }

  /**
   * See {@link MetadataGroup#createTopic}. {@link TopicOutcome.DiskFull} when a node is short of
   * room.
   */
  public CompletableFuture<TopicOutcome> createTopic(
      String name, int partitionCount, LogSettings settings) {
    return addPartitions(() -> metadata().createTopic(name, partitionCount, settings));
  }

  /** Proposes a change that adds partitions, unless a node is short of disk space. */
  public CompletableFuture<TopicOutcome> addPartitions(
      Supplier<CompletableFuture<TopicOutcome>> change) {
    Shortage shortage = metadata().leads() ? shortage(RaftGroupId.METADATA) : null;
    return shortage != null
        ? CompletableFuture.completedFuture(new TopicOutcome.DiskFull(shortage))
        : change.get();
  }

  /**
   * See {@link MetadataGroup#changeCatalog}. No topic is created while a node is short of disk
   * space.
   */
  public CompletableFuture<CatalogOutcome> changeCatalog(CatalogChange change) {
    boolean addsPartitions =
        change.steps().stream().anyMatch(CatalogChange.CreateTopic.class::isInstance);
    Shortage shortage =
        addsPartitions && metadata().leads() ? shortage(RaftGroupId.METADATA) : null;
    return shortage != null
        ? CompletableFuture.completedFuture(
            new CatalogOutcome.Failed(new TopicOutcome.DiskFull(shortage)))
        : metadata().changeCatalog(change);
  }

  /**
   * Appends one validated batch. Its bytes are not copied, and must never change again. At once
   * {@link NotLeader} with a known outcome when this node does not lead the partition, and {@link
   * Outcome.DiskFull} when a node that has a replica of it is short of room.
   *
   * @param expectedOffset append only if the partition ends here, else {@link Outcome.Conflict};
   *     {@link Append#ANY_OFFSET}: wherever it does
   * @param oneFollows another append comes at once, and can be replicated together with this one
   */
  public CompletableFuture<Outcome> append(
      Topic topic, int partition, ByteBuffer batch, long expectedOffset, boolean oneFollows) {
    if (!topic.hasPartition(partition)) {
      return CompletableFuture.completedFuture(new UnknownPartition());
    }
    Append append = new Append(topic.partition(partition), batch.slice(), expectedOffset);
    return append(append, batch.remaining(), oneFollows);
  }

  /** Like {@link #append}, and writes nothing if the Raft group is in another term by then. */
  public CompletableFuture<Outcome> appendInTerm(PartitionId id, ByteBuffer batch, long term) {
    return append(new Command.AppendInTerm(id, batch.slice(), term), batch.remaining(), false);
  }

  private CompletableFuture<Outcome> append(
      Command.OfPartition append, int bytes, boolean oneFollows) {
    RaftGroupId raftGroup = placement().raftGroupOf(append.partition());
    DataGroup group = parts.dataGroup(raftGroup);
    if (group == null) {
      return notHere(raftGroup);
    }
    if (group.leads()) {
      Shortage shortage = shortage(raftGroup);
      if (shortage != null) {
        return CompletableFuture.completedFuture(new Outcome.DiskFull(shortage));
      }
      diskReserve().admitted(bytes);
    }
    return group.append(append, oneFollows);
  }

  /**
   * Moves a partition's log start offset forward, to at most its end offset. {@link NotLeader} when
   * this node does not lead the partition. Works on a full disk.
   */
  public CompletableFuture<Outcome> trim(PartitionId id, long startOffset) {
    RaftGroupId raftGroup = placement().raftGroupOf(id);
    DataGroup group = parts.dataGroup(raftGroup);
    return group == null
        ? notHere(raftGroup)
        : group.propose(new Command.TrimBefore(id, startOffset));
  }

  /** Whose disk has no room for what this raft group would take; null when all have. */
  private @Nullable Shortage shortage(RaftGroupId raftGroup) {
    return diskReserve().shortage(placement().replicas(raftGroup));
  }

  /** What records leave free on the disk of this node, and of others. */
  public DiskReserve diskReserve() {
    return parts.diskReserve();
  }

  /** The outcome of what is asked of a raft group that has no replica here. */
  CompletableFuture<Outcome> notHere(RaftGroupId raftGroup) {
    return CompletableFuture.completedFuture(new NotLeader(leader(raftGroup), false));
  }

  /** The log of a partition; null when there is no replica here, or it is not made yet. */
  public @Nullable PartitionLog log(PartitionId id) {
    DataGroup group = parts.dataGroup(placement().raftGroupOf(id));
    return group == null ? null : group.log(id);
  }

  /** Partitions that are here. */
  public int partitionCount() {
    return parts.dataGroups().stream()
        .mapToInt(group -> group.groupState().partitions().all().size())
        .sum();
  }

  /** A data raft group that this node replicates; null for another. */
  public @Nullable DataGroup dataGroup(RaftGroupId id) {
    return parts.dataGroup(id);
  }

  /** The data raft groups that this node replicates. */
  public Collection<DataGroup> dataGroups() {
    return parts.dataGroups();
  }

  /** Whether this node has a replica of the raft group now, be it that it should or not. */
  public boolean isHere(RaftGroupId id) {
    return parts.dataGroup(id) != null
        || (id.isMetadata() && parts.raft().raftGroups().contains(id));
  }

  /**
   * Who leads a raft group as far as this node knows; for one that it does not replicate, who
   * should.
   */
  public @Nullable NodeId leader(RaftGroupId id) {
    return isHere(id) ? parts.raft().leader(id) : placement().preferredLeader(id);
  }

  /** A raft group that this node replicates, as the node sees it now. */
  public RaftGroupStatus status(RaftGroupId id) {
    return parts.raft().status(id);
  }

  /** The replicas of a raft group that have work to do and make no progress. */
  public ReplicaStalls stalls(RaftGroupId id) {
    return parts.stalls(id);
  }

  public ReplicaCheckpoints checkpoints() {
    return new ReplicaCheckpoints(parts);
  }

  public ReplicaVoters voters() {
    return new ReplicaVoters(parts);
  }

  public ReplicaMonitor monitor() {
    return monitor;
  }

  ReplicaParts parts() {
    return parts;
  }

  /** Asks another replica of a raft group that this node leads to lead it. */
  public CompletableFuture<Void> transferLeadership(RaftGroupId id, NodeId to) {
    return parts.raft().transferLeadership(id, to);
  }

  /** The listener is told of each partition that comes or goes here, on an apply thread. */
  public void addPartitionListener(Consumer<PartitionId> onCreatedOrDropped) {
    parts.partitionListeners().add(onCreatedOrDropped);
  }

  public void removePartitionListener(Consumer<PartitionId> onCreatedOrDropped) {
    parts.partitionListeners().remove(onCreatedOrDropped);
  }

  /**
   * The listener is told of each data raft group here that this node begins or ceases to lead, on
   * any thread: it must be quick.
   */
  public void addLeadershipListener(Consumer<RaftGroupId> onLeadershipChanged) {
    parts.leadershipListeners().add(onLeadershipChanged);
  }

  /** Until this is called, retention removes nothing from a topic that a queue owns. */
  public void setRetentionFloor(RetentionFloor floor) {
    parts.setRetentionFloor(floor);
  }

  /** Looks for damage in the segments, once it has begun. */
  public Scrubber scrubber() {
    return scrubber;
  }

  /**
   * Starts tiered storage. Call it at most once, before the first read. The replica closes the
   * store.
   */
  public void useObjectStore(ObjectStore store, TierLimits limits) {
    TieredStorage started =
        new TieredStorage(
            store, limits, parts::dataGroups, parts.metadata(), scrubber, config.clock());
    tieredStorage = started;
    started.start();
  }

  /** Returns null if the node has no object store. */
  public @Nullable TieredStorage tieredStorage() {
    return tieredStorage;
  }

  /** Reads partitions, including their segments in the object store. */
  public RemoteReader remoteReader() {
    TieredStorage storage = tieredStorage;
    return storage == null ? RemoteReader.NONE : storage.reader();
  }

  /** Compacts the partitions that this node leads, and reports their progress. */
  public Compactor compactor() {
    return compactor;
  }

  /** Before it is closed: has others lead what it leads, as far as that works in eight seconds. */
  public void handOverLeads() {
    parts.raft().handOverLeads();
  }

  /** Leaves the raft groups, and takes last checkpoints. */
  @Override
  public void close() {
    TieredStorage storage = tieredStorage;
    if (storage != null) {
      storage.close();
    }
    compactor.close();
    scrubber.close();
    parts.close();
  }
}

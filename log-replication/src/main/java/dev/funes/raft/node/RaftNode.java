package dev.funes.raft.node;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.AppliedIndexes;
import dev.funes.raft.FatalHandler;
import dev.funes.raft.GroupStateMachine;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RaftSettings;
import dev.funes.raft.RaftUnavailableException;
import dev.funes.raft.RaftVoters;
import dev.funes.raft.StageTimes;
import dev.funes.raft.SubmissionOutcome;
import dev.funes.raft.entries.EntryListener;
import dev.funes.raft.ratis.RatisSettings;
import dev.funes.raft.ratis.StateMachineAdapter;
import dev.funes.raft.storage.RaftGroupDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Runs all Raft groups of this node. Groups can be added and removed at run time. Thread-safe. */
public final class RaftNode implements AutoCloseable {

  private static final int TRANSFER_MILLIS_MAX = 5_000;

  private final RaftSettings settings;
  private final NodeEndpoint endpoint;
  private final Supplier<Placement> placements;
  private final LocalReplicas replicas;
  private final Map<RaftGroupId, LocalRaftGroup> groups;
  private final RaftWatch watch;
  private final NodeLinks links;
  private final LeaderLoss leaderLoss;
  private final EntryListener entries;

  private RaftNode(
      RaftSettings settings,
      NodeEndpoint endpoint,
      Supplier<Placement> placements,
      LocalReplicas replicas,
      RaftWatch watch,
      LeaderLoss leaderLoss,
      NodeLinks links,
      EntryListener entries) {
    this.settings = settings;
    this.endpoint = endpoint;
    this.placements = placements;
    this.replicas = replicas;
    this.groups = replicas.groups;
    this.watch = watch;
    this.leaderLoss = leaderLoss;
    this.entries = entries;
    this.links = links;
  }

  /**
   * Starts listening for other nodes, initially without Raft groups.
   *
   * @param endpoint this node's id and address
   * @param placements supplies the current placement, whose cluster id never changes
   * @param fatal receives every failure after which the node must stop
   * @param onLeft called when a group has stopped here because its leader reports that this node is
   *     no longer a voter. Must be thread-safe and fast
   * @throws IOException if a directory cannot be created or a port cannot be bound
   */
  public static RaftNode start(
      RaftSettings settings,
      NodeEndpoint endpoint,
      Supplier<Placement> placements,
      FatalHandler fatal,
      Consumer<RaftGroupId> onLeft)
      throws IOException {
    RaftServer server = null;
    EntryListener entries = null;
    boolean started = false;
    try {
      Files.createDirectories(settings.directory());
      LeaderLoss leaderLoss = new LeaderLoss(endpoint.id(), placements);
      Map<org.apache.ratis.protocol.RaftGroupId, StateMachineAdapter> adapters =
          new ConcurrentHashMap<>();
      NodeLinks links = new NodeLinks(endpoint.id(), placements);
      entries =
          EntryListener.start(
              settings.listenHost(endpoint),
              settings.entriesPort(),
              RatisSettings.MESSAGE_BYTES_MAX,
              settings.tls(),
              links.echo());
      links.listensForEntriesOn(entries.port());
      boolean hasPeers = placements.get().nodes().size() > 1;
      server =
          RatisServer.build(
              RatisSettings.properties(settings, endpoint, hasPeers),
              settings,
              endpoint.id(),
              placements,
              adapters,
              leaderLoss,
              entries,
              links.echo());
      server.start();
      String clusterId = placements.get().clusterId();
      var replicas =
          new LocalReplicas(
              server, adapters, settings, endpoint, clusterId, links.health(), fatal, onLeft);
      RaftWatch watch =
          RaftWatch.start(
              server, replicas.groups, settings, endpoint.id(), placements, links, fatal);
      leaderLoss.watch(replicas.groups.values());
      started = true;
      return new RaftNode(
          settings, endpoint, placements, replicas, watch, leaderLoss, links, entries);
    } catch (IOException | RuntimeException e) {
      throw RatisServer.cannotStart(settings, endpoint, "its raft groups", e);
    } finally {
      if (!started) {
        RatisServer.close(server);
        RatisServer.close(entries);
      }
    }
  }

  /**
   * Starts a replica of a Raft group. Recovers its existing files, and truncates a torn tail of its
   * log. Takes ownership of the state machine, and closes it when the group stops or fails to
   * start.
   *
   * @param state must be at its {@link GroupStateMachine#latestCheckpoint}
   * @param initialVoters the voters of a group that is new to the cluster, including this node.
   *     Empty for an existing group, in which case the replica waits to be added. Ignored if the
   *     directory already has a configuration
   * @return completes when the replica runs, or fails with an {@link IOException}
   * @throws dev.funes.raft.CorruptRaftLogException if the group's files are corrupt
   */
  public CompletableFuture<Void> addRaftGroup(
      RaftGroupId id, GroupStateMachine state, List<NodeEndpoint> initialVoters)
      throws IOException {
    return addRaftGroup(id, state, initialVoters, List.of());
  }

  /**
   * Starts a replica of a new Raft group that has initial listeners. This node may be one of them.
   */
  public CompletableFuture<Void> addRaftGroup(
      RaftGroupId id,
      GroupStateMachine state,
      List<NodeEndpoint> initialVoters,
      List<NodeEndpoint> listeners)
      throws IOException {
    return replicas.add(id, state, RaftConfigurations.initialPeers(initialVoters, listeners));
  }

  /**
   * Stops the local replica, if there is one, and closes its state machine. Keeps its files.
   *
   * @throws IOException if the replica fails to stop
   */
  public void removeRaftGroup(RaftGroupId id) throws IOException {
    replicas.remove(id);
  }

  /** While this is set, the replicas follow a leader but take no part in elections. */
  public void markStarting(boolean isStarting) {
    replicas.markStarting(isStarting);
  }

  /** Like {@link #markStarting}, for the data Raft groups. Call it before any is added. */
  public void holdDataElectionsWhile(BooleanSupplier condition) {
    replicas.holdDataElectionsWhile(condition);
  }

  public StageTimes stageTimes() {
    return replicas.times;
  }

  public Path directory() {
    return settings.directory();
  }

  /** Returns the directory of a Raft group, whether or not this node has a replica. */
  public RaftGroupDirectory directory(RaftGroupId id) {
    return replicas.directory(id);
  }

  /**
   * Returns the voters according to the local log, which may be uncommitted. The result is empty if
   * there is no local replica or it is waiting to be added.
   */
  public RaftVoters voters(RaftGroupId id) {
    LocalRaftGroup local = groups.get(id);
    return local == null ? RaftVoters.NONE : local.voters();
  }

  /**
   * Sets the source of other replicas' applied indexes. Until then, leadership transfers do not
   * check the target's apply backlog.
   */
  public void useAppliedIndexes(AppliedIndexes others) {
    replicas.backlogs.ask(others);
  }

  public NodeLinks links() {
    return links;
  }

  /**
   * Checks that another replica of a group that this node leads could take over promptly. Fails
   * with {@link dev.funes.raft.ReplicaBehindException} if it has a long apply backlog, and with
   * {@link RaftUnavailableException} if it does not respond.
   */
  public CompletableFuture<Void> requireShortBacklog(RaftGroupId id, NodeId node) {
    return local(id).requireShortBacklog(node);
  }

  /**
   * Adds a voter to a Raft group that this node leads, unless the configuration changes
   * concurrently. The new node catches up first, and the change is aborted if it stops responding.
   * A listener is promoted at once, even if it is behind.
   *
   * <p>After a failure with {@link RaftUnavailableException} the outcome is unknown; check {@link
   * #voters}.
   */
  public CompletableFuture<Void> addVoter(RaftGroupId id, NodeEndpoint node) {
    return local(id).addVoter(node);
  }

  /** As {@link #addVoter}. Demotes the node if it is a voter, which must not be this node. */
  public CompletableFuture<Void> addListener(RaftGroupId id, NodeEndpoint node) {
    return local(id).addListener(node);
  }

  /** As {@link #addVoter}. Also removes a listener. This node must not remove itself. */
  public CompletableFuture<Void> removeVoter(RaftGroupId id, NodeId node) {
    return local(id).removeVoter(node);
  }

  /**
   * Appends a command to a Raft group's log on the caller's thread, so the commands of one thread
   * keep their order. The future never fails. It completes on the apply thread, so its callbacks
   * must be fast and must not block.
   *
   * @param command at most {@link RaftSettings#COMMAND_BYTES_MAX} bytes. It is not copied, so it
   *     must not change until the future completes, or ever if the outcome is unknown
   */
  public CompletableFuture<SubmissionOutcome> submit(RaftGroupId group, ByteBuffer command) {
    return submit(group, command, List.of());
  }

  /**
   * Submits a command with data that is stored outside the Raft log.
   *
   * @param data chunks of {@link dev.funes.raft.EntryData}, which count as part of the command
   */
  public CompletableFuture<SubmissionOutcome> submit(
      RaftGroupId group, ByteBuffer command, List<ByteBuffer> data) {
    LocalRaftGroup local = groups.get(group);
    return local == null
        ? CompletableFuture.completedFuture(new SubmissionOutcome.NotLeader(null, false))
        : local.submit(command, data);
  }

  /** Returns the current term if {@link #isLeaderReady} holds, otherwise -1. */
  public long leaderTerm(RaftGroupId group) {
    LocalRaftGroup local = groups.get(group);
    return local == null ? -1 : local.leaderTerm();
  }

  /** Returns the group's leader, or null if it is unknown or this node has no replica. */
  public @Nullable NodeId leader(RaftGroupId group) {
    LocalRaftGroup local = groups.get(group);
    return local == null ? null : local.leader();
  }

  /** Returns true if this node leads the group and has applied all entries of earlier terms. */
  public boolean isLeaderReady(RaftGroupId group) {
    LocalRaftGroup local = groups.get(group);
    return local != null && local.isLeaderReady();
  }

  /**
   * Completes when this replica has applied everything that was committed before the call. A
   * majority confirms the leader, so the result does not depend on clocks. Fails with {@link
   * RaftUnavailableException}.
   */
  public CompletableFuture<Void> readBarrier(RaftGroupId group) {
    LocalRaftGroup local = groups.get(group);
    return local == null
        ? CompletableFuture.failedFuture(
            new RaftUnavailableException("raft group " + group + " has no replica on this node"))
        : links.barriers().watch(local.leader(), local.readBarrier());
  }

  /**
   * The Raft group as this node sees it.
   *
   * @throws IllegalArgumentException when the Raft group has no replica here
   */
  public RaftGroupStatus status(RaftGroupId group) {
    return local(group).status();
  }

  /** Returns the total size of the Raft entries that are cached in memory. */
  long cachedBytes(RaftGroupId group) {
    return local(group).cachedBytes();
  }

  FastFailover failover(RaftGroupId group) {
    return local(group).failover();
  }

  /** Raft groups with a replica on this node, the metadata Raft group first. */
  public List<RaftGroupId> raftGroups() {
    return List.copyOf(groups.keySet());
  }

  /**
   * Transfers leadership from this node to a replica that is caught up in both replication and
   * apply. The new leader may not be {@linkplain #isLeaderReady ready} yet when the future
   * completes. After a failure with {@link RaftUnavailableException} the outcome is unknown; check
   * {@link #leader}.
   */
  public CompletableFuture<Void> transferLeadership(RaftGroupId group, NodeId to) {
    return local(group).transferLeadership(to, TRANSFER_MILLIS_MAX);
  }

  /**
   * Transfers all leaderships to caught-up replicas before a shutdown; this node continues as a
   * follower. Returns within eight seconds, and keeps any leadership that it could not transfer.
   */
  public void transferAllLeaderships() {
    LeadershipTransfer.run(endpoint.id(), placements.get(), groups.values());
  }

  /**
   * Calls {@link GroupStateMachine#takeCheckpoint} soon if new entries were applied, and then
   * purges the Raft log up to {@link GroupStateMachine#purgeBound}. The future completes when that
   * bound is known; the files are deleted one by one in the following seconds. Does nothing if this
   * node has no replica of the Raft group.
   */
  public CompletableFuture<Void> triggerCheckpoint(RaftGroupId group) {
    LocalRaftGroup local = groups.get(group);
    return local == null ? CompletableFuture.completedFuture(null) : local.triggerCheckpoint();
  }

  /**
   * Stops all Raft groups and closes their state machines. Commands in flight complete with {@link
   * SubmissionOutcome.NotLeader} or {@link SubmissionOutcome.Unknown}.
   */
  @Override
  public void close() {
    watch.close();
    leaderLoss.close();
    replicas.close(entries);
  }

  LocalRaftGroup local(RaftGroupId group) {
    LocalRaftGroup local = groups.get(group);
    if (local == null) {
      throw new IllegalArgumentException("raft group " + group + " has no replica on this node");
    }
    return local;
  }
}

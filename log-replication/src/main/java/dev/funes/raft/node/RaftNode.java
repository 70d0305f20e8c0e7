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
import dev.funes.raft.ratis.AppliedMark;
import dev.funes.raft.ratis.RatisIds;
import dev.funes.raft.ratis.RatisSettings;
import dev.funes.raft.ratis.StateMachineAdapter;
import dev.funes.raft.ratis.SubmissionOutcomes;
import dev.funes.raft.storage.RaftGroupDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All raft groups of this node. They come and go while the node runs. Methods may be called on any
 * thread.
 */
public final class RaftNode implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);
  private static final int TRANSFER_MILLIS_MAX = 5_000;
  private static final int REMOVAL_MILLIS_MAX = 60_000;

  private final RaftServer server;
  private final RaftSettings settings;
  private final NodeEndpoint endpoint;
  private final Supplier<Placement> placements;
  private final String clusterId;
  private final FatalHandler fatal;
  private final Consumer<RaftGroupId> onLeft;
  private final ClientId client = ClientId.randomId();
  private final Map<org.apache.ratis.protocol.RaftGroupId, StateMachineAdapter> adapters;
  private final Map<RaftGroupId, LocalRaftGroup> groups = new ConcurrentSkipListMap<>();
  private final ApplyBacklogs backlogs = new ApplyBacklogs();
  private final StageTimes times = new StageTimes();
  private final RaftWatch watch;
  private final LeaderLoss leaderLoss;
  private final EntryListener entries;

  private RaftNode(
      RaftServer server,
      RaftSettings settings,
      NodeEndpoint endpoint,
      Supplier<Placement> placements,
      FatalHandler fatal,
      Consumer<RaftGroupId> onLeft,
      Map<org.apache.ratis.protocol.RaftGroupId, StateMachineAdapter> adapters,
      LeaderLoss leaderLoss,
      EntryListener entries) {
    this.server = server;
    this.settings = settings;
    this.endpoint = endpoint;
    this.placements = placements;
    this.clusterId = placements.get().clusterId();
    this.fatal = fatal;
    this.onLeft = onLeft;
    this.adapters = adapters;
    this.leaderLoss = leaderLoss;
    this.entries = entries;
    this.watch = RaftWatch.start(server, groups, settings, endpoint.id(), placements, fatal);
    leaderLoss.watch(groups.values());
  }

  /**
   * Listens for the other nodes, with no raft group yet.
   *
   * @param endpoint this node, and where it is reached
   * @param placements the placement of now; its cluster never changes
   * @param fatal told of everything after which this node must not go on
   * @param onLeft told of a raft group whose leader says that this node is none of its voters any
   *     more; it has stopped here then. On any thread, must be quick
   * @throws IOException when a directory cannot be made or the port cannot be listened on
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
      entries =
          EntryListener.start(
              settings.listenHost(endpoint),
              settings.entriesPort(),
              RatisSettings.MESSAGE_BYTES_MAX,
              settings.tls());
      boolean hasPeers = placements.get().nodes().size() > 1;
      server =
          RatisServer.build(
              RatisSettings.properties(settings, endpoint, hasPeers),
              settings,
              endpoint.id(),
              adapters,
              leaderLoss,
              entries);
      server.start();
      RaftNode node =
          new RaftNode(
              server, settings, endpoint, placements, fatal, onLeft, adapters, leaderLoss, entries);
      started = true;
      return node;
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
   * Starts a raft group here. What its directory has of it is used; a torn tail of its Raft log is
   * cut. What becomes of the state is decided here from now on: it is closed when the raft group
   * stops, and when it cannot be started.
   *
   * @param state stands at its {@link GroupStateMachine#latestCheckpoint}
   * @param founders the voters of a raft group that is new in the whole cluster, this node among
   *     them; empty for one that has voters: it then waits until they add this node. Not looked at
   *     when the directory knows the voters
   * @return done when it runs; fails with an {@link IOException}
   * @throws dev.funes.raft.CorruptRaftLogException when its directory is damaged; the state is
   *     closed
   */
  public CompletableFuture<Void> addRaftGroup(
      RaftGroupId id, GroupStateMachine state, List<NodeEndpoint> founders) throws IOException {
    return addRaftGroup(id, state, founders, List.of());
  }

  /** The same for a new Raft group that has listeners from the start; this node may be one. */
  public CompletableFuture<Void> addRaftGroup(
      RaftGroupId id,
      GroupStateMachine state,
      List<NodeEndpoint> founders,
      List<NodeEndpoint> listeners)
      throws IOException {
    RaftGroupDirectory directory = directory(id);
    AppliedMark applied = new AppliedMark(directory.path());
    StateMachineAdapter adapter =
        new StateMachineAdapter(
            id, state, applied, settings.segmentBytes(), times, fatal, () -> left(id));
    org.apache.ratis.protocol.RaftGroupId ratisId = RatisIds.groupId(clusterId, id);
    boolean begun = false;
    try {
      state.foundUpTo(directory.repair(state.latestCheckpoint(), state.isCheckpointCopied()));
      if (adapters.putIfAbsent(ratisId, adapter) != null) {
        throw new IllegalStateException("raft group " + id + " already exists on this node");
      }
      RaftGroup group =
          RaftGroup.valueOf(ratisId, RaftConfigurations.founding(founders, listeners));
      CompletableFuture<Void> added =
          server
              .groupManagementAsync(
                  GroupManagementRequest.newAdd(
                      client, server.getId(), id.value(), group, !directory.exists()))
              .thenAccept(reply -> added(id, ratisId, reply))
              .thenRun(adapter.appendGate()::open)
              .exceptionallyCompose(failure -> notAdded(id, ratisId, adapter, failure));
      begun = true;
      return added;
    } finally {
      if (!begun) {
        adapters.remove(ratisId, adapter);
        close(id, adapter);
      }
    }
  }

  private void added(
      RaftGroupId id, org.apache.ratis.protocol.RaftGroupId ratisId, RaftClientReply reply) {
    if (!reply.isSuccess()) {
      throw new CompletionException(reply.getException());
    }
    try {
      groups.put(
          id,
          new LocalRaftGroup(
              id,
              server,
              server.getDivision(ratisId),
              client,
              settings.proposalMillisMax(),
              backlogs,
              times));
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  private void left(RaftGroupId id) {
    LocalRaftGroup local = groups.get(id);
    if (local != null) {
      local.leave();
    }
    onLeft.accept(id);
  }

  private CompletableFuture<Void> notAdded(
      RaftGroupId id,
      org.apache.ratis.protocol.RaftGroupId ratisId,
      StateMachineAdapter adapter,
      Throwable failure) {
    adapters.remove(ratisId, adapter);
    close(id, adapter);
    return CompletableFuture.failedFuture(
        RatisServer.cannotStart(settings, endpoint, "raft group " + id, failure));
  }

  /**
   * Stops a raft group here and closes its state; nothing when it is not here. Its files stay.
   *
   * @throws IOException when it does not stop
   */
  public void removeRaftGroup(RaftGroupId id) throws IOException {
    org.apache.ratis.protocol.RaftGroupId ratisId = RatisIds.groupId(clusterId, id);
    groups.remove(id);
    StateMachineAdapter adapter = adapters.remove(ratisId);
    if (adapter == null) {
      return;
    }
    adapter.appendGate().close();
    try {
      RaftClientReply reply =
          server
              .groupManagementAsync(
                  GroupManagementRequest.newRemove(
                      client, server.getId(), id.value(), ratisId, false, false))
              .orTimeout(REMOVAL_MILLIS_MAX, TimeUnit.MILLISECONDS)
              .join();
      if (!reply.isSuccess()) {
        throw new IOException("raft group " + id + " failed to stop", reply.getException());
      }
    } catch (CompletionException e) {
      throw new IOException(
          "raft group " + id + " failed to stop", SubmissionOutcomes.unwrapped(e));
    } finally {
      close(id, adapter);
    }
  }

  public StageTimes stageTimes() {
    return times;
  }

  public Path directory() {
    return settings.directory();
  }

  /** Where the files of a raft group are, whether it is here or not. */
  public RaftGroupDirectory directory(RaftGroupId id) {
    return RaftGroupDirectory.of(settings, clusterId, id);
  }

  /**
   * The voters as the log of this node has them, maybe not committed yet; empty while a new replica
   * waits to be added, and when the raft group is not here.
   */
  public RaftVoters voters(RaftGroupId id) {
    LocalRaftGroup local = groups.get(id);
    return local == null ? RaftVoters.NONE : local.voters();
  }

  /**
   * How to ask the others. Before it is called, the lead may go to a replica that has much to
   * apply.
   */
  public void askAppliedIndexes(AppliedIndexes others) {
    backlogs.ask(others);
  }

  /**
   * Fails with {@link dev.funes.raft.ReplicaBehindException} when a node that is a replica of a
   * raft group, which this node leads, has much to apply yet, so that it could not lead soon, and
   * with {@link RaftUnavailableException} when it does not answer.
   */
  public CompletableFuture<Void> demandShortBacklog(RaftGroupId id, NodeId node) {
    return local(id).demandShortBacklog(node);
  }

  /**
   * Adds a voter to a raft group that this node leads, if nobody has changed the voters meanwhile.
   * It is first given what the others have, however long that takes; it is given up when it is
   * silent for a while. Fails with {@link RaftUnavailableException}; what the voters are is then to
   * be looked up. A listener is promoted at once, even if it is behind.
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
   * Puts a command into the log of a raft group, on the caller's thread: commands that one thread
   * submits are in the log in the order of its calls. The future never fails, and is completed on
   * the apply thread, so what depends on it must be quick and must not block.
   *
   * @param command at most {@link RaftSettings#COMMAND_BYTES_MAX}; not copied, so it must not
   *     change until the future is completed, and not afterwards when the outcome is unknown
   */
  public CompletableFuture<SubmissionOutcome> submit(RaftGroupId group, ByteBuffer command) {
    return submit(group, command, List.of());
  }

  /**
   * The same for a command with data that is not kept in the Raft log.
   *
   * @param data see {@link dev.funes.raft.EntryData}; in pieces, which count as a part of the
   *     command
   */
  public CompletableFuture<SubmissionOutcome> submit(
      RaftGroupId group, ByteBuffer command, List<ByteBuffer> data) {
    LocalRaftGroup local = groups.get(group);
    return local == null
        ? CompletableFuture.completedFuture(new SubmissionOutcome.NotLeader(null, false))
        : local.submit(command, data);
  }

  /**
   * The term in which this node leads the raft group and has applied everything of the terms
   * before; -1 when there is none.
   */
  public long leaderTerm(RaftGroupId group) {
    LocalRaftGroup local = groups.get(group);
    return local == null ? -1 : local.leaderTerm();
  }

  /** Who leads the raft group, as far as this node knows; null also when it has no replica here. */
  public @Nullable NodeId leader(RaftGroupId group) {
    LocalRaftGroup local = groups.get(group);
    return local == null ? null : local.leader();
  }

  /** True when this node leads the raft group and has applied everything of the terms before. */
  public boolean isLeaderReady(RaftGroupId group) {
    LocalRaftGroup local = groups.get(group);
    return local != null && local.isLeaderReady();
  }

  /**
   * Completed when everything that was committed before the call is applied here. A majority has
   * then confirmed the leader; no clock is trusted. Fails with {@link RaftUnavailableException}.
   */
  public CompletableFuture<Void> readBarrier(RaftGroupId group) {
    LocalRaftGroup local = groups.get(group);
    return local == null
        ? CompletableFuture.failedFuture(
            new RaftUnavailableException("raft group " + group + " has no replica on this node"))
        : local.readBarrier();
  }

  /**
   * The raft group as this node sees it.
   *
   * @throws IllegalArgumentException when the raft group has no replica here
   */
  public RaftGroupStatus status(RaftGroupId group) {
    return local(group).status();
  }

  /** How large the entries of the Raft log are that are in memory. */
  long cachedBytes(RaftGroupId group) {
    return local(group).cachedBytes();
  }

  FastFailover failover(RaftGroupId group) {
    return local(group).failover();
  }

  /** Raft groups with a replica on this node, the metadata raft group first. */
  public List<RaftGroupId> raftGroups() {
    return List.copyOf(groups.keySet());
  }

  /**
   * Gives the lead, which this node must have, to another replica that has kept up, also in what it
   * has applied. Fails with {@link RaftUnavailableException}; who leads is then to be looked up.
   */
  public CompletableFuture<Void> transferLeadership(RaftGroupId group, NodeId to) {
    return local(group).transferLeadership(to, TRANSFER_MILLIS_MAX);
  }

  /**
   * Gives all leads of this node to replicas that have kept up, before it is closed; it goes on as
   * their follower. Returns within eight seconds; what it could not give away it leads on.
   */
  public void handOverLeads() {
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
   * Stops all raft groups and closes their states. Commands that are on their way end as {@link
   * SubmissionOutcome.NotLeader} or {@link SubmissionOutcome.Unknown}.
   */
  @Override
  public void close() {
    watch.close();
    leaderLoss.close();
    adapters.values().forEach(adapter -> adapter.appendGate().close());
    RatisServer.close(server);
    RatisServer.close(entries);
    // Ratis closes a state when its raft group stops, but not one that never began.
    adapters.values().forEach(adapter -> close(adapter.group(), adapter));
  }

  LocalRaftGroup local(RaftGroupId group) {
    LocalRaftGroup local = groups.get(group);
    if (local == null) {
      throw new IllegalArgumentException("raft group " + group + " has no replica on this node");
    }
    return local;
  }

  private static void close(RaftGroupId group, StateMachineAdapter adapter) {
    try {
      adapter.close();
    } catch (IOException | RuntimeException e) {
      LOG.warn("failed to close the state machine of raft group {}", group, e);
    }
  }
}

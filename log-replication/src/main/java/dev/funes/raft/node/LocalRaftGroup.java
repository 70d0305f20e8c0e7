package dev.funes.raft.node;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.FutureDeadlines;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RaftSettings;
import dev.funes.raft.RaftUnavailableException;
import dev.funes.raft.RaftVoters;
import dev.funes.raft.StageTimes;
import dev.funes.raft.SubmissionOutcome;
import dev.funes.raft.ratis.Proposal;
import dev.funes.raft.ratis.PurgeableFiles;
import dev.funes.raft.ratis.RaftLogFsyncTimer;
import dev.funes.raft.ratis.RatisCalls;
import dev.funes.raft.ratis.RatisIds;
import dev.funes.raft.ratis.StateMachineAdapter;
import dev.funes.raft.ratis.SubmissionOutcomes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's replica of one Raft group. Thread-safe. */
final class LocalRaftGroup implements LeaderBalancer.Movable {

  private static final Logger LOG = LoggerFactory.getLogger(LocalRaftGroup.class);
  private static final long CHECKPOINT_MILLIS_MAX = 60_000;

  /** How long a resigning leader admits no commands, so that its successor gets the whole log. */
  private static final int RESIGN_MILLIS = 300;

  /** A node must catch up before it becomes a voter, which may mean copying gigabytes. */
  private static final int VOTERS_MILLIS_MAX = 30 * 60_000;

  private final RaftGroupId id;
  private final RaftServer server;
  private final RaftServer.Division division;
  private final StateMachineAdapter adapter;
  private final RaftClientAsynchronousProtocol requests;
  private final ClientId client;
  private final AtomicLong calls = new AtomicLong();
  private final int proposalMillisMax;
  private final ApplyBacklogs backlogs;
  private final StageTimes times;
  private final RatisCalls ratis;
  private final FastFailover failover;
  private final FutureDeadlines<SubmissionOutcome> submissions;
  private volatile boolean left;

  LocalRaftGroup(
      RaftGroupId id,
      RaftServer server,
      RaftServer.Division division,
      ClientId client,
      int proposalMillisMax,
      ApplyBacklogs backlogs,
      StageTimes times) {
    this.id = id;
    this.server = server;
    this.division = division;
    this.adapter = (StateMachineAdapter) division.getStateMachine();
    // The division handles a request on the caller's thread. The server would pass it to another
    // thread and block the caller.
    this.requests = (RaftClientAsynchronousProtocol) division;
    this.client = client;
    this.proposalMillisMax = proposalMillisMax;
    this.backlogs = backlogs;
    this.times = times;
    RaftLogFsyncTimer.connect(division.getRaftLog(), times);
    this.ratis = new RatisCalls(id);
    this.failover = new FastFailover(id, server, division);
    this.submissions =
        new FutureDeadlines<>(
            proposalMillisMax,
            () ->
                new SubmissionOutcome.Unknown("not committed within " + proposalMillisMax + " ms"));
  }

  RaftGroupId id() {
    return id;
  }

  RaftServer.Division division() {
    return division;
  }

  /** Returns true once the leader has reported that this node is no longer a voter. */
  boolean hasLeft() {
    return left;
  }

  void leave() {
    left = true;
  }

  CompletableFuture<SubmissionOutcome> submit(ByteBuffer command, List<ByteBuffer> data) {
    Proposal proposal = new Proposal(command, data);
    int bytes = proposal.sizeBytes();
    if (bytes > RaftSettings.COMMAND_BYTES_MAX) {
      return CompletableFuture.completedFuture(
          new SubmissionOutcome.Rejected(
              "command of "
                  + bytes
                  + " bytes exceeds the limit of "
                  + RaftSettings.COMMAND_BYTES_MAX));
    }
    CompletableFuture<SubmissionOutcome> result = new CompletableFuture<>();
    long startNanos = System.nanoTime();
    try {
      var _ =
          requests
              .submitClientRequestAsync(request(proposal, RaftClientRequest.writeRequestType()))
              .whenComplete((reply, failure) -> {
                if (reply != null && reply.isSuccess()) {
                  times.ended(StageTimes.Stage.REPLICATION, startNanos);
                }
                result.complete(SubmissionOutcomes.of(proposal, reply, failure, leader()));
              });
    } catch (IOException | RuntimeException e) {
      result.complete(SubmissionOutcomes.of(proposal, null, e, leader()));
    }
    // Ratis has no timeout here, and may never respond without a quorum.
    return submissions.watch(result);
  }

  CompletableFuture<Void> readBarrier() {
    // A leader does not know the commit index until it has committed an entry of its own term.
    // Ratis waits for that, except in a group with one replica.
    if (info().isLeader() && !info().isLeaderReady()) {
      return CompletableFuture.failedFuture(
          new RaftUnavailableException("raft group " + id + ": the leader is not ready yet"));
    }
    return ratis.make(
        "read",
        proposalMillisMax,
        () ->
            requests.submitClientRequestAsync(
                request(Message.EMPTY, RaftClientRequest.readRequestType())));
  }

  /** Also fails if the target has a long apply backlog or does not report it. */
  @Override
  public CompletableFuture<Void> transferLeadership(NodeId to, int millisMax) {
    return requireShortBacklog(to).thenCompose(_ -> transferNow(to, millisMax));
  }

  /** Fails if the replica has a long apply backlog or does not respond. */
  CompletableFuture<Void> requireShortBacklog(NodeId node) {
    return backlogs.requireShort(node, id, division.getRaftLog().getLastCommittedIndex());
  }

  /** Gives up leadership in favor of a follower, even if no response passes the link. */
  CompletableFuture<Void> resign(NodeId to) {
    long term = info().getCurrentTerm();
    return transferNow(to, RESIGN_MILLIS)
        .exceptionallyCompose(_ -> {
          if (!isLeader() || info().getCurrentTerm() != term) {
            return CompletableFuture.completedFuture(null);
          }
          failover.nominate(to, term);
          // Without heartbeats, the followers elect a leader even if the nomination is lost.
          return transferNow(null, proposalMillisMax);
        });
  }

  /**
   * @param to null to step down without a successor
   */
  private CompletableFuture<Void> transferNow(@Nullable NodeId to, int millisMax) {
    return ratis.make(
        "transfer",
        2 * millisMax,
        () ->
            server.transferLeadershipAsync(
                new TransferLeadershipRequest(
                    client,
                    server.getId(),
                    division.getMemberId().getGroupId(),
                    calls.incrementAndGet(),
                    to == null ? null : RatisIds.peerId(to),
                    millisMax)));
  }

  RaftVoters voters() {
    return RaftConfigurations.voters(
        division.getRaftConf(), division.getRaftLog().getLastCommittedIndex());
  }

  CompletableFuture<Void> addVoter(NodeEndpoint node) {
    return reconfigure(RaftConfigurations.withVoter(division.getRaftConf(), node));
  }

  CompletableFuture<Void> addListener(NodeEndpoint node) {
    return reconfigure(RaftConfigurations.withListener(division.getRaftConf(), node));
  }

  CompletableFuture<Void> removeVoter(NodeId node) {
    return reconfigure(RaftConfigurations.without(division.getRaftConf(), node));
  }

  private CompletableFuture<Void> reconfigure(SetConfigurationRequest.Arguments change) {
    return ratis.make(
        "voter change",
        VOTERS_MILLIS_MAX,
        () ->
            server.setConfigurationAsync(
                new SetConfigurationRequest(
                    client,
                    server.getId(),
                    division.getMemberId().getGroupId(),
                    calls.incrementAndGet(),
                    change)));
  }

  FastFailover failover() {
    return failover;
  }

  /** Starts a checkpoint if one is due, then updates the purge bound of the Raft log. */
  CompletableFuture<Void> triggerCheckpoint() {
    // A snapshot request is the only way to run code on an idle apply thread. The gap of one entry
    // skips groups that have applied nothing new; their logs may still be purged.
    return server
        .snapshotManagementAsync(
            SnapshotManagementRequest.newCreate(
                client,
                server.getId(),
                division.getMemberId().getGroupId(),
                calls.incrementAndGet(),
                CHECKPOINT_MILLIS_MAX,
                1))
        .handle((_, failure) -> {
          if (failure != null) {
            LOG.debug("raft group {}: checkpoint failed", id, failure);
          }
          adapter.findPurgeable();
          return null;
        });
  }

  void fsyncAppliedIndex() {
    adapter.fsyncAppliedIndex();
  }

  PurgeableFiles purgeable() {
    return adapter.purgeable();
  }

  @Nullable NodeId leader() {
    return RatisIds.node(info().getLeaderId());
  }

  /** Returns the voters, including outgoing ones, and on the leader also the listeners. */
  Set<RaftPeerId> peers() {
    RaftConfiguration voters = division.getRaftConf();
    Collection<RaftPeer> listeners =
        isLeader() ? voters.getAllPeers(RaftPeerRole.LISTENER) : List.of();
    return Stream.concat(voters.getAllPeers().stream(), listeners.stream())
        .map(RaftPeer::getId)
        .collect(Collectors.toSet());
  }

  /** Returns the followers that have responded recently; none if this node does not lead. */
  Set<RaftPeerId> responsiveFollowers(long millisMax) {
    return FollowerStates.of(division).stream()
        .filter(follower -> follower.silentMillis() <= millisMax)
        .map(follower -> RatisIds.peerId(follower.node()))
        .collect(Collectors.toSet());
  }

  /** Returns the time since the last Raft message of each node that should send some. */
  Map<NodeId, Long> silentMillis() {
    return PeerSilence.of(division);
  }

  boolean isLeader() {
    return info().isLeader();
  }

  boolean isLeaderReady() {
    DivisionInfo info = info();
    return info.isLeader() && info.isLeaderReady();
  }

  /** Returns the total size of the Raft entries that are cached in memory. */
  long cachedBytes() {
    return CachedEntries.bytes(division.getRaftLog());
  }

  /** See {@link RaftNode#leaderTerm}. A node becomes leader at most once per term. */
  long leaderTerm() {
    long term = info().getCurrentTerm();
    return isLeaderReady() && info().getCurrentTerm() == term ? term : -1;
  }

  LifeCycle.State lifeCycle() {
    return info().getLifeCycleState();
  }

  @Override
  public RaftGroupStatus status() {
    DivisionInfo info = info();
    // A blocked append holds the lock of the Raft log, and request threads must not wait for it.
    long last = CachedEntries.lastIndex(division.getRaftLog());
    return new RaftGroupStatus(
        id,
        info.getCurrentTerm(),
        last < 0 ? division.getRaftLog().getSnapshotIndex() : last,
        division.getRaftLog().getLastCommittedIndex(),
        info.getLastAppliedIndex(),
        leader(),
        isLeaderReady(),
        FollowerStates.of(division));
  }

  private DivisionInfo info() {
    return division.getInfo();
  }

  private RaftClientRequest request(Message message, RaftClientRequest.Type type) {
    return RaftClientRequest.newBuilder()
        .setClientId(client)
        .setServerId(server.getId())
        .setGroupId(division.getMemberId().getGroupId())
        // Must be unique, or Ratis treats the request as a retry.
        .setCallId(calls.incrementAndGet())
        .setMessage(message)
        .setType(type)
        .build();
  }
}

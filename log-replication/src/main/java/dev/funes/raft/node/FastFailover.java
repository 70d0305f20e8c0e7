package dev.funes.raft.node;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.ratis.RatisIds;
import dev.funes.raft.ratis.StateMachineAdapter;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election as soon as the leader of a Raft group is known to be down, and decides which
 * replica is the first candidate. Thread-safe. Calls block on requests to other nodes.
 */
final class FastFailover {
  private static final Logger LOG = LoggerFactory.getLogger(FastFailover.class);

  /**
   * A response normally takes a few milliseconds. A slower replica is assumed to have an equal log:
   * if two busy replicas ignored each other, both would stand and split the vote.
   */
  private static final int RESPONSE_MILLIS_MAX = 500;

  /** How many turns a replica with a long apply backlog leaves to those with an equal log. */
  private static final int BACKLOG_TURNS = 4;

  /** The last log entry and the current term of another replica. */
  private record PeerState(TermIndex lastEntry, long term) {}

  private final RaftGroupId id;
  private final RaftServer server;
  private final RaftServer.Division division;
  private final AtomicLong calls = new AtomicLong();

  FastFailover(RaftGroupId id, RaftServer server, RaftServer.Division division) {
    this.id = id;
    this.server = server;
    this.division = division;
  }

  /**
   * Returns true if this replica should start an election now. It must wait while a responding
   * replica has a more recent log, or an equal log and a later term, because that replica would
   * deny its vote. After a lost election no other can be triggered, and the group has to wait for
   * the election timeout. With a long apply backlog it goes last, because a leader serves nothing
   * until it has applied its log. It does not stand if all others are down: its higher term would
   * only fail their first election.
   *
   * @param others the replicas other than this one and the lost leader, in order of precedence
   * @param before how many of them take precedence over this replica if their logs are equal
   */
  boolean isOurTurn(List<NodeId> others, int before) {
    TermIndex own = lastEntry();
    if (own == null) {
      return false;
    }
    long backlog =
        division.getRaftLog().getLastCommittedIndex() - division.getInfo().getLastAppliedIndex();
    int preceding = backlog > ApplyBacklogs.ENTRIES_MAX ? before + BACKLOG_TURNS : before;
    long term = division.getInfo().getCurrentTerm();
    List<CompletableFuture<@Nullable PeerState>> responses =
        others.stream().map(node -> stateOf(node, own, term)).toList();
    for (int i = 0; i < responses.size(); i++) {
      PeerState theirs = responses.get(i).join();
      if (theirs == null) {
        continue;
      }
      int comparison = theirs.lastEntry().compareTo(own);
      if (comparison > 0 || (comparison == 0 && (i < preceding || theirs.term() > term))) {
        return false;
      }
    }
    return responses.stream().anyMatch(response -> response.join() != null);
  }

  /**
   * Returns the state of another replica, null if the request fails, or this replica's state if the
   * response is late.
   */
  private CompletableFuture<@Nullable PeerState> stateOf(NodeId of, TermIndex own, long term) {
    // Every vote response includes the last entry. A pre-vote has no effect on the replica except
    // that it resets the election timer.
    RequestVoteRequestProto preVote =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(header(server.getId(), RatisIds.peerId(of)))
            .setCandidateTerm(term)
            .setCandidateLastEntry(proto(own))
            .setPreVote(true)
            .build();
    CompletableFuture<@Nullable PeerState> response = new CompletableFuture<>();
    Thread.ofPlatform()
        .daemon()
        .name("raft-question-" + id)
        .start(() -> {
          try {
            RequestVoteReplyProto reply = server.getServerRpc().requestVote(preVote);
            response.complete(
                reply.hasLastEntry()
                    ? new PeerState(TermIndex.valueOf(reply.getLastEntry()), reply.getTerm())
                    : null);
          } catch (IOException | RuntimeException e) {
            LOG.debug("raft group {}: node {} did not report its Raft log position", id, of, e);
            response.complete(null);
          }
        });
    return response.completeOnTimeout(
        new PeerState(own, term), RESPONSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
  }

  /**
   * Starts an election without a pre-vote, so the old leader must definitely be down. Ratis allows
   * this only for a leadership transfer, so the request is made in the old leader's name.
   *
   * @return false if this replica knows another leader or cannot be a candidate
   */
  boolean startElection(NodeId lostLeader) {
    TermIndex last = lastEntry();
    if (last == null) {
      return false;
    }
    StartLeaderElectionRequestProto request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(header(RatisIds.peerId(lostLeader), server.getId()))
            // Ratis requires the leader's last entry. Ours is the best known substitute.
            .setLeaderLastEntry(proto(last))
            .build();
    StateMachineAdapter adapter = (StateMachineAdapter) division.getStateMachine();
    adapter.appendLock().lock();
    try {
      if (adapter.candidacy().isStarting()) {
        return false;
      }
      if (RatisIds.isListener(division, server.getId())) {
        return false; // Ratis closes a candidate that is not a voter.
      }
      return ((RaftServerProtocol) division)
          .startLeaderElection(request)
          .getServerReply()
          .getSuccess();
    } catch (IOException | RuntimeException e) {
      LOG.debug("raft group {}: could not start an election", id, e);
      return false;
    } finally {
      adapter.appendLock().unlock();
    }
  }

  /**
   * Asks a follower to start an election if it has all committed entries. Unlike a transfer, this
   * waits for no acknowledgement. Does not block.
   *
   * @param term the term in which this node leads
   */
  void nominate(NodeId follower, long term) {
    long committed = division.getRaftLog().getLastCommittedIndex();
    StartLeaderElectionRequestProto request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(header(server.getId(), RatisIds.peerId(follower)))
            .setLeaderLastEntry(proto(TermIndex.valueOf(term, committed)))
            .build();
    Thread.ofPlatform()
        .daemon()
        .name("raft-nomination-" + id)
        .start(() -> {
          try {
            server.getServerRpc().startLeaderElection(request);
          } catch (IOException | RuntimeException e) {
            LOG.debug("raft group {}: node {} did not confirm its nomination", id, follower, e);
          }
        });
  }

  private RaftRpcRequestProto.Builder header(RaftPeerId from, RaftPeerId to) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(from.toByteString())
        .setReplyId(to.toByteString())
        .setRaftGroupId(
            RaftGroupIdProto.newBuilder().setId(division.getMemberId().getGroupId().toByteString()))
        .setCallId(calls.incrementAndGet());
  }

  private static TermIndexProto proto(TermIndex entry) {
    return TermIndexProto.newBuilder().setTerm(entry.getTerm()).setIndex(entry.getIndex()).build();
  }

  /** Returns the last local entry, or null if the log is empty or the group is stopping. */
  private @Nullable TermIndex lastEntry() {
    try {
      return division.getRaftLog().getLastEntryTermIndex();
    } catch (IllegalStateException e) {
      LOG.debug("raft group {}: the Raft log is closed", id, e);
      return null;
    }
  }
}

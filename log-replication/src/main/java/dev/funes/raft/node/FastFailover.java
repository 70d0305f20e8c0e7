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
 * Starts an election as soon as the leader of a Raft group is known to be gone, and decides which
 * replica stands first. Any thread may call it; calls block on other nodes.
 */
final class FastFailover {
  private static final Logger LOG = LoggerFactory.getLogger(FastFailover.class);

  /** An answer takes some milliseconds; who is slower than this is not waited for. */
  private static final int ANSWER_MILLIS_MAX = 200;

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
   * Whether this replica should ask now. It should not while another one that answers has more of
   * the Raft log, for that one would not vote for it, and after a vote that was lost nobody can be
   * told to ask again: silence would have to decide.
   *
   * @param others the replicas but for the lost one and this one, in the order of their turns
   * @param before how many of them come first when they have as much
   */
  boolean isOurTurn(List<NodeId> others, int before) {
    TermIndex own = lastEntry();
    if (own == null) {
      return false;
    }
    List<CompletableFuture<@Nullable TermIndex>> answers =
        others.stream().map(node -> lastEntry(node, own)).toList();
    for (int i = 0; i < answers.size(); i++) {
      TermIndex theirs = answers.get(i).join();
      int further = theirs == null ? -1 : theirs.compareTo(own);
      if (further > 0 || (further == 0 && i < before)) {
        return false;
      }
    }
    return true;
  }

  /** Of another replica; null when it does not say. */
  private CompletableFuture<@Nullable TermIndex> lastEntry(NodeId of, TermIndex own) {
    // Every answer to who asks for a vote names it, and this question, whether a vote could be won,
    // changes nothing there but the moment from which silence counts.
    RequestVoteRequestProto question =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(header(server.getId(), RatisIds.peerId(of)))
            .setCandidateTerm(division.getInfo().getCurrentTerm())
            .setCandidateLastEntry(proto(own))
            .setPreVote(true)
            .build();
    CompletableFuture<@Nullable TermIndex> answer = new CompletableFuture<>();
    Thread.ofPlatform()
        .daemon()
        .name("raft-question-" + id)
        .start(
            () -> {
              try {
                RequestVoteReplyProto reply = server.getServerRpc().requestVote(question);
                answer.complete(
                    reply.hasLastEntry() ? TermIndex.valueOf(reply.getLastEntry()) : null);
              } catch (IOException | RuntimeException e) {
                LOG.debug("raft group {}: node {} did not report its Raft log position", id, of, e);
                answer.complete(null);
              }
            });
    return answer.completeOnTimeout(null, ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS);
  }

  /**
   * Has this replica ask for the lead without first asking whether the others miss their leader,
   * who must surely be gone. Ratis offers this to a leader that hands over its lead, so the request
   * is made in its name.
   *
   * @return false when this replica knows another leader, or is none that may ask
   */
  boolean ask(NodeId gone) {
    TermIndex last = lastEntry();
    if (last == null) {
      return false;
    }
    StartLeaderElectionRequestProto request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(header(RatisIds.peerId(gone), server.getId()))
            // The lead may be asked for by who has what its leader had, as far as can be known.
            .setLeaderLastEntry(proto(last))
            .build();
    StateMachineAdapter adapter = (StateMachineAdapter) division.getStateMachine();
    adapter.turn().lock();
    try {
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
      adapter.turn().unlock();
    }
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

  /** Of the Raft log here; null when it has none, or the raft group stops just now. */
  private @Nullable TermIndex lastEntry() {
    try {
      return division.getRaftLog().getLastEntryTermIndex();
    } catch (IllegalStateException e) {
      LOG.debug("raft group {}: the Raft log is closed", id, e);
      return null;
    }
  }
}

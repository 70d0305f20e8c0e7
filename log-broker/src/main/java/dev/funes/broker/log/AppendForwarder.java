package dev.funes.broker.log;

import dev.funes.broker.AppendRequest;
import dev.funes.broker.AppendResult;
import dev.funes.broker.AppendResult.Appended;
import dev.funes.broker.AppendResult.Failed;
import dev.funes.broker.Appender;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.LeaderHint;
import dev.funes.broker.PeerClient;
import dev.funes.broker.PeerClient.AppendStream;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Forwards the appends of one {@link Appender} to their leaders, over one stream per node. */
final class AppendForwarder {
  private static final int LEADER_CHECK_MILLIS = 500;

  private final LogContext log;
  private final PeerClient peers;
  private final Map<NodeId, AppendStream> streams = new HashMap<>();

  AppendForwarder(LogContext log, PeerClient peers) {
    this.log = log;
    this.peers = peers;
  }

  /** The result names the leader, so that the client can send its next batch there. */
  CompletableFuture<AppendResult> forward(AppendRequest request, RaftGroupId group, NodeId leader) {
    CompletableFuture<AppendResult> sent = send(request, leader);
    failOnLeaderChange(sent, group, leader);
    return sent.thenApply(result ->
        switch (result) {
          case Failed failed -> {
            log.leaders().learn(group, leader, failed.error());
            yield failed;
          }
          case Appended appended -> {
            log.leaders().confirmed(group, leader);
            yield new Appended(
                appended.baseOffset(),
                appended.duplicate(),
                appended.leader().or(() -> hint(leader)),
                OptionalLong.empty(),
                appended.duplicates());
          }
        });
  }

  synchronized void close() {
    streams.values().forEach(AppendStream::close);
    streams.clear();
  }

  /** An isolated leader never responds, so the wait ends when another node is elected. */
  private void failOnLeaderChange(
      CompletableFuture<AppendResult> result, RaftGroupId group, NodeId asked) {
    CompletableFuture.delayedExecutor(LEADER_CHECK_MILLIS, TimeUnit.MILLISECONDS, log.executor())
        .execute(() -> {
          if (result.isDone()) {
            return;
          }
          NodeId leader = log.leaders().known(group);
          if (leader == null || leader.equals(asked)) {
            failOnLeaderChange(result, group, asked);
          } else {
            String why =
                "node %s did not respond, and node %s is now the leader".formatted(asked, leader);
            result.complete(new Failed(BrokerErrors.unknownOutcome(why), hint(leader)));
          }
        });
  }

  private Optional<LeaderHint> hint(NodeId leader) {
    return Optional.ofNullable(LeaderHint.of(log.replica().placement(), leader));
  }

  /** An unreachable node gives a result too, so that the next replica is tried. */
  private CompletableFuture<AppendResult> send(AppendRequest request, NodeId leader) {
    try {
      return stream(leader).send(request);
    } catch (BrokerException e) {
      return CompletableFuture.completedFuture(new Failed(e.error(), Optional.empty()));
    }
  }

  private synchronized AppendStream stream(NodeId leader) {
    AppendStream stream = streams.get(leader);
    if (stream == null || stream.isBroken()) {
      stream = peers.openAppendStream(leader);
      streams.put(leader, stream);
    }
    return stream;
  }
}

package dev.funes.broker.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.CommitConnection;
import dev.funes.broker.OffsetCommitter;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import dev.funes.state.KeyedState;
import dev.funes.transaction.GroupSlotRows;
import dev.funes.transaction.StagedOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rejects offset commits that may have been overtaken by a later commit of the same client on
 * another connection. The check and the proposal are one step, so a commit that has waited inside
 * the node cannot pass a later one. See ADR 111. Thread-safe.
 */
final class LateCommitFence {
  private static final int CLIENTS_MAX = 50_000;

  private final Replica replica;
  private final Map<RaftGroupId, Long> leadingSinceNanos = new ConcurrentHashMap<>();
  private final NewestConnections newest = new NewestConnections(CLIENTS_MAX, System.nanoTime());

  LateCommitFence(Replica replica) {
    this.replica = replica;
    replica.addLeadershipListener(this::leadershipChanged);
    replica.dataGroups().forEach(each -> leadershipChanged(each.id()));
  }

  /** Proposes a member's commit, or fails with RETRY. */
  CompletableFuture<Outcome> commit(
      String group,
      OffsetCommitter member,
      List<GroupOffset> offsets,
      Supplier<CompletableFuture<Outcome>> proposal) {
    return propose(
        group,
        "member " + member.memberId(),
        member.connection(),
        state -> lowersCommitted(state, group, offsets),
        proposal);
  }

  /** Proposes the offsets of a transaction, or fails with RETRY. They come from its producer. */
  CompletableFuture<Outcome> stage(
      String group,
      long producerId,
      @Nullable CommitConnection connection,
      List<GroupOffset> offsets,
      Supplier<CompletableFuture<Outcome>> proposal) {
    return propose(
        group,
        "producer " + producerId,
        connection,
        // Staged offsets are read first, because they may become committed ones meanwhile.
        state ->
            lowersStaged(state, group, producerId, offsets)
                || lowersCommitted(state, group, offsets),
        proposal);
  }

  private CompletableFuture<Outcome> propose(
      String group,
      String sender,
      @Nullable CommitConnection connection,
      Predicate<KeyedState> lowers,
      Supplier<CompletableFuture<Outcome>> proposal) {
    if (connection == null) {
      return proposal.get();
    }
    RaftGroupId id = replica.placement().raftGroupOfConsumerGroup(group);
    // A digest, because the client chooses the length of its ids.
    UUID client = UUID.nameUUIDFromBytes((group + '\0' + sender).getBytes(UTF_8));
    long opened = connection.openedNanos();
    synchronized (newest) {
      DataGroup data = replica.dataGroup(id);
      if (data == null || !data.leads()) {
        return CompletableFuture.completedFuture(new Outcome.NotLeader(replica.leader(id), false));
      }
      if (newest.isReplaced(client, opened)) {
        return reconnect("the client has committed offsets on a newer connection");
      }
      long leadingSince = leadingSinceNanos.computeIfAbsent(id, _ -> System.nanoTime());
      boolean mayBeReplaced =
          connection.inUseNanos() - leadingSince < 0 || newest.mayHaveForgotten(opened);
      if (mayBeReplaced && lowers.test(data.state())) {
        return reconnect("it lowers an offset that may have been committed on a newer connection");
      }
      if (!connection.answered() && lowers.test(data.state())) {
        return CompletableFuture.failedFuture(
            new BrokerException(
                BrokerErrors.retry("a new connection must repeat a lower commit", 0)));
      }
      newest.put(client, opened);
      return proposal.get();
    }
  }

  private void leadershipChanged(RaftGroupId id) {
    DataGroup data = replica.dataGroup(id);
    if (data != null && data.leads()) {
      leadingSinceNanos.put(id, System.nanoTime());
    } else {
      leadingSinceNanos.remove(id);
    }
  }

  private static CompletableFuture<Outcome> reconnect(String reason) {
    return CompletableFuture.failedFuture(
        new BrokerException(
            BrokerErrors.retry("an offset commit was rejected because " + reason, 0)
                .withField(CommitConnection.RECONNECT_FIELD)));
  }

  private static boolean lowersCommitted(
      KeyedState state, String group, List<GroupOffset> offsets) {
    for (GroupOffset each : offsets) {
      CommittedOffset committed = state.offset(group, each.topicId(), each.partition());
      if (committed != null && each.offset().offset() < committed.offset()) {
        return true;
      }
    }
    return false;
  }

  private static boolean lowersStaged(
      KeyedState state, String group, long producerId, List<GroupOffset> offsets) {
    Map<PartitionId, Long> staged = new HashMap<>();
    for (StagedOffset each : GroupSlotRows.staged(state.rows(), group, producerId)) {
      staged.put(each.partition(), each.offset().offset().offset());
    }
    return offsets.stream()
        .anyMatch(each ->
            each.offset().offset()
                < staged.getOrDefault(
                    new PartitionId(each.topicId(), each.partition()), Long.MIN_VALUE));
  }
}

package dev.funes.broker.queue;

import dev.funes.broker.BrokerConnection;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.QueueSink;
import dev.funes.broker.quota.ConnectionQuota;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.HolderRenewal;
import dev.funes.proto.v1.OpenConsumer;
import dev.funes.proto.v1.RenewHoldersRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * The consumer sessions of this node. It limits them and keeps their holders alive. Thread-safe.
 */
final class NodeQueueSessions {
  static final int CONNECTION_SESSIONS_MAX = 2_048;
  static final int NODE_SESSIONS_MAX = 20_000;

  /** A holder times out on its leader after 10 s. */
  static final long RENEW_MILLIS = 2_000;

  private static final int CALL_HOLDERS_MAX = 500;
  private static final long RETRY_MILLIS = 1_000;

  private final LiveQueueSession.Shared shared;
  private final Set<LiveQueueSession> open = ConcurrentHashMap.newKeySet();

  /** The quota identifies a connection. Guarded by this. */
  private final Map<ConnectionQuota, Integer> counts = new HashMap<>();

  private record Renewal(LeaderLink link, HolderRenewal message) {}

  NodeQueueSessions(LiveQueueSession.Shared shared) {
    this.shared = shared;
  }

  /** Returns a session that has not started. */
  synchronized LiveQueueSession add(
      BrokerConnection connection,
      QueueLayout layout,
      OpenConsumer request,
      QueueSink sink,
      FetchBudget budget) {
    ConnectionQuota owner = connection.quota();
    if (counts.getOrDefault(owner, 0) >= CONNECTION_SESSIONS_MAX) {
      String message =
          "a connection may have at most %d queue consumers".formatted(CONNECTION_SESSIONS_MAX);
      throw new BrokerException(
          BrokerErrors.overLimit(
              ErrorCode.LIMIT_EXCEEDED, "consumers", message, CONNECTION_SESSIONS_MAX));
    }
    if (open.size() >= NODE_SESSIONS_MAX) {
      String message =
          "this node has reached its limit of %d queue consumers; connect to another node"
              .formatted(NODE_SESSIONS_MAX);
      throw new BrokerException(
          BrokerErrors.retry(message, RETRY_MILLIS)
              .withField("consumers")
              .withLimit(NODE_SESSIONS_MAX));
    }
    LiveQueueSession session = new LiveQueueSession(shared, layout, request, sink, budget);
    counts.merge(owner, 1, Integer::sum);
    open.add(session);
    session.whenEnded(() -> remove(owner, session));
    return session;
  }

  Collection<LiveQueueSession> all() {
    return open;
  }

  /** Renews all holders, with few calls for each Raft group. */
  void renew() {
    Map<Integer, List<Renewal>> byGroup = new HashMap<>();
    BiConsumer<LeaderLink, HolderRenewal> collector =
        (link, message) -> {
          synchronized (byGroup) {
            byGroup
                .computeIfAbsent(message.getParts().getRaftGroup(), _ -> new ArrayList<>())
                .add(new Renewal(link, message));
          }
        };
    var _ =
        Futures.allEnded(open.stream().map(session -> session.keepAlive(collector)).toList())
            .thenRun(() -> byGroup.forEach(this::sendAll));
  }

  private void sendAll(int raftGroup, List<Renewal> renewals) {
    for (int from = 0; from < renewals.size(); from += CALL_HOLDERS_MAX) {
      send(raftGroup, renewals.subList(from, Math.min(from + CALL_HOLDERS_MAX, renewals.size())));
    }
  }

  private void send(int raftGroup, List<Renewal> renewals) {
    RenewHoldersRequest request =
        RenewHoldersRequest.newBuilder()
            .setRaftGroup(raftGroup)
            .addAllHolders(renewals.stream().map(Renewal::message).toList())
            .build();
    var _ =
        shared
            .retry()
            .withMillisMax(RENEW_MILLIS / 2)
            .idempotent(() -> shared.leaders().renew(request))
            .thenAccept(
                response -> {
                  for (int i = 0; i < renewals.size(); i++) {
                    Renewal renewal = renewals.get(i);
                    renewal.link().renewed(renewal.message(), response.getResults(i));
                  }
                });
  }

  private synchronized void remove(ConnectionQuota owner, LiveQueueSession session) {
    open.remove(session);
    counts.computeIfPresent(owner, (_, count) -> count == 1 ? null : count - 1);
  }
}

package dev.funes.gateway.session;

import dev.funes.concurrent.Futures;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.SessionSpec;
import dev.funes.gateway.TopicSession;
import dev.funes.gateway.TopicSink;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** The open sessions of one client. Thread-safe. */
public final class ClientSessions {
  interface Opener {
    CompletableFuture<ConnectedTopicSession> open(
        SessionSpec spec, TopicSink sink, BooleanSupplier abandoned);
  }

  private final Opener opener;
  private final Set<ConnectedTopicSession> sessions = ConcurrentHashMap.newKeySet(1);
  private final AtomicInteger count = new AtomicInteger();
  private volatile boolean abandoned;

  ClientSessions(Opener opener) {
    this.opener = opener;
  }

  public CompletableFuture<TopicSession> open(SessionSpec spec, TopicSink sink) {
    return Futures.call(
            () -> {
              GatewayLimits.require(
                  "the topic sessions of a connection",
                  count.incrementAndGet(),
                  SessionSpec.SUBSCRIPTIONS_MAX);
              return opener.open(spec, sink, () -> abandoned);
            })
        .whenComplete((session, failure) -> {
          if (failure != null) {
            count.decrementAndGet();
            return;
          }
          sessions.add(session);
          var _ =
              session
                  .closed()
                  .thenRun(() -> {
                    sessions.remove(session);
                    count.decrementAndGet();
                  });
        })
        .thenApply(session -> session);
  }

  /** Makes the sessions that are being opened fail, unless they have already been claimed. */
  public void abandon() {
    abandoned = true;
  }

  /** Closes the sessions as if the connection were lost. Call it when none is being opened. */
  public CompletableFuture<Void> close() {
    return Futures.all(sessions.stream().map(session -> session.close(true)).toList());
  }
}

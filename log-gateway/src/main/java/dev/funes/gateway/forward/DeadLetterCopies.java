package dev.funes.gateway.forward;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.DeathHistory;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.gateway.TopicSession;
import dev.funes.gateway.publish.MessageDispatcher;
import dev.funes.gateway.route.RouteTargets;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Writes the copies of dead letters. Topic subscribers get theirs at the first attempt, even if the
 * queues reject the dead letter and it is repeated for them. Thread-safe.
 */
final class DeadLetterCopies {
  /** Subscribers get further dead letters only together with a queue. */
  private static final int WAITING_MAX = 100_000;

  /** A dead letter of one partition. The time distinguishes the deaths of a redriven record. */
  private record Letter(long offset, long deadMillis) {}

  private final MessageDispatcher dispatcher;

  /** The dead letters that subscribers have, and that still wait for a queue. */
  private final Set<Letter> waiting = ConcurrentHashMap.newKeySet();

  DeadLetterCopies(MessageDispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  /** See {@link MessageDispatcher#forwardDeadLetter}. */
  CompletableFuture<Boolean> write(String virtualHost, Message message, RouteTargets targets) {
    if (!targets.reachesSessions() || targets.storedCount() == 0) {
      return dispatcher.forwardDeadLetter(virtualHost, message, targets);
    }
    DeathHistory history = DeathHistory.of(message.headers());
    DeathHistory.Origin origin = history.origin();
    var letter =
        new Letter(origin == null ? -1 : origin.offset(), history.deaths().getFirst().timeMillis());
    boolean isStored = letter.offset() >= 0;
    // What a full queue passes on is repeated only if it waits as a dead letter elsewhere.
    boolean separates =
        isStored
            ? waiting.size() < WAITING_MAX || waiting.contains(letter)
            : history.deaths().stream().mapToLong(DeathHistory.Death::count).sum() == 1;
    if (!separates) {
      return dispatcher.forwardDeadLetter(virtualHost, message, targets);
    }
    CompletableFuture<Void> toSessions =
        waiting.contains(letter)
            ? completedFuture(null)
            : writeForSessions(virtualHost, message, targets.router())
                .thenRun(() -> {
                  if (isStored) {
                    waiting.add(letter);
                  }
                });
    targets.leaveOutSessions();
    CompletableFuture<Boolean> toQueues =
        dispatcher.forwardDeadLetter(virtualHost, message, targets);
    return toSessions
        .thenCompose(_ -> toQueues)
        .thenApply(routed -> {
          waiting.remove(letter);
          return routed;
        });
  }

  /** If the topic rejects the copy, the exchange counts that, and the queues still get theirs. */
  private CompletableFuture<Void> writeForSessions(
      String virtualHost, Message message, String router) {
    RouteTargets only = new RouteTargets(router);
    only.omitExchangeCopy();
    only.setSessionTopic(ResourceNames.exchangeTopic(virtualHost, TopicSession.EXCHANGE));
    return dispatcher
        .forwardDeadLetter(virtualHost, message, only)
        .handle((_, failure) -> {
          if (failure != null) {
            if (only.refusals().isEmpty()) {
              throw GatewayException.from(failure);
            }
            dispatcher.drops().count(router, only.refusals().getFirst().reason());
          }
          return null;
        });
  }
}

package dev.funes.gateway.publish;

import dev.funes.cluster.Topic;
import dev.funes.gateway.route.RouteTargets;
import dev.funes.gateway.route.SubscriberSearch;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides for one client's messages whether the alternate of the sessions' exchange gets them. That
 * takes a request to every node, so the messages that wait behind one ask together. Thread-safe.
 */
final class AlternateChoice {
  private final SubscriberSearch subscribers;

  /** The sessions' topic, once a message has needed the decision. */
  private volatile @Nullable Topic topic;

  AlternateChoice(SubscriberSearch subscribers) {
    this.subscribers = subscribers;
  }

  /**
   * Returns the function that makes the targets of a message final.
   *
   * @param waits true if the message is routed only after earlier ones
   */
  Function<RouteTargets, CompletableFuture<RouteTargets>> prepare(
      List<String> keys, boolean waits) {
    Topic known = topic;
    if (known == null || !waits) {
      return this::resolve;
    }
    CompletableFuture<Boolean> subscribed = subscribers.isAnySubscribed(known, keys);
    return targets ->
        targets.diversion() == null ? resolve(targets) : subscribed.thenApply(targets::resolved);
  }

  private CompletableFuture<RouteTargets> resolve(RouteTargets targets) {
    RouteTargets.Diversion diversion = targets.diversion();
    if (diversion != null) {
      topic = diversion.topic();
    }
    return subscribers.resolve(targets);
  }
}

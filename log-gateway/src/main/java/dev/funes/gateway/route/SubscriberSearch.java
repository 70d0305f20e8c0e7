package dev.funes.gateway.route;

import dev.funes.broker.Broker;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Futures;
import dev.funes.concurrent.SharedCall;
import dev.funes.proto.v1.FindSubscribersRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Gatherers;

/**
 * Finds out whether a connected session on any node subscribes to a routing key. The questions that
 * arrive during one round of requests share the next. Thread-safe.
 */
public final class SubscriberSearch {
  private static final int REQUEST_KEYS_MAX = 500;

  private record Question(FindSubscribersRequest.Key key, CompletableFuture<Boolean> subscribed) {}

  private final Broker broker;
  private final BlockingQueue<Question> waiting = new LinkedBlockingQueue<>();
  private final SharedCall<Void> round = new SharedCall<>(this::askAll);

  public SubscriberSearch(Broker broker) {
    this.broker = broker;
  }

  /** Never fails: a node that does not respond counts as having no subscribers. */
  public CompletableFuture<Boolean> isSubscribed(Topic topic, String routingKey) {
    var key =
        FindSubscribersRequest.Key.newBuilder()
            .setTopicId(topic.topicId())
            .setRoutingKey(routingKey);
    Question question = new Question(key.build(), new CompletableFuture<>());
    waiting.add(question);
    var _ = round.call().whenComplete((_, _) -> question.subscribed.complete(false));
    return question.subscribed;
  }

  /** Like {@link #isSubscribed}, for any of the keys. */
  public CompletableFuture<Boolean> isAnySubscribed(Topic topic, List<String> keys) {
    return Futures.results(keys.stream().map(key -> isSubscribed(topic, key)).toList())
        .thenApply(subscribed -> subscribed.contains(true));
  }

  /** Leaves out the alternate of the sessions' exchange if a session gets the message. */
  public CompletableFuture<RouteTargets> resolve(RouteTargets targets) {
    RouteTargets.Diversion diversion = targets.diversion();
    return diversion == null
        ? CompletableFuture.completedFuture(targets)
        : isAnySubscribed(diversion.topic(), diversion.keys()).thenApply(targets::resolved);
  }

  private CompletableFuture<Void> askAll() {
    List<Question> all = new ArrayList<>();
    waiting.drainTo(all);
    List<CompletableFuture<Void>> calls = new ArrayList<>();
    for (List<Question> part :
        all.stream().gather(Gatherers.windowFixed(REQUEST_KEYS_MAX)).toList()) {
      broker.view().placement().nodes().forEach(node -> calls.add(ask(node.id(), part)));
    }
    return Futures.allEnded(calls);
  }

  private CompletableFuture<Void> ask(NodeId node, List<Question> questions) {
    var request = FindSubscribersRequest.newBuilder();
    questions.forEach(question -> request.addKeys(question.key));
    return broker
        .holders()
        .findSubscribers(node, request.build())
        .thenAccept(response -> {
          for (int i = 0; i < questions.size(); i++) {
            if (response.getSubscribed(i)) {
              questions.get(i).subscribed.complete(true);
            }
          }
        });
  }
}

package dev.funes.mqtt.session;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.funes.gateway.TopicSession;
import dev.funes.mqtt.message.MqttTopicFilter;
import dev.funes.mqtt.wire.MqttLimits;
import dev.funes.mqtt.wire.ReasonCode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * A session's subscriptions to {@code $share} and {@code $queue}. Only the event loop calls it, and
 * starts a change after the previous one has completed.
 */
final class QueueFeeds {
  private final MqttSessionContext link;
  private final TopicSession session;
  private final MqttOutbox outbox;
  private final Map<String, QueueFeed> feeds = new HashMap<>();

  QueueFeeds(MqttSessionContext link, TopicSession session, MqttOutbox outbox) {
    this.link = link;
    this.session = session;
    this.outbox = outbox;
  }

  /**
   * Opens the subscriptions of a resumed session. One that is now rejected is removed before the
   * result fails, so that the next connection succeeds.
   */
  CompletableFuture<Void> restore() {
    CompletableFuture<Void> all = MqttSessionContext.DONE;
    for (String note : session.notes()) {
      all =
          all.thenCompose(_ ->
              open(SharedSubscriptionOptions.ofNote(note))
                  .exceptionallyCompose(failure -> forget(note, failure)));
    }
    return all.thenRun(this::start);
  }

  CompletableFuture<Void> subscribe(SharedSubscriptionOptions options) {
    return open(options).thenCompose(_ -> store());
  }

  /** Returns whether the session had the subscription. */
  CompletableFuture<Boolean> unsubscribe(MqttTopicFilter.OfQueue filter) {
    QueueFeed feed = feeds.remove(filter.text());
    return feed == null
        ? completedFuture(false)
        : CompletableFuture.allOf(store(), feed.cancel())
            .thenCompose(_ -> leave(filter))
            .thenApply(_ -> true);
  }

  /** Starts the deliveries of new subscriptions. */
  void start() {
    feeds.values().forEach(QueueFeed::start);
  }

  void resume() {
    feeds.values().forEach(QueueFeed::resume);
  }

  /** The result completes on the event loop. */
  private CompletableFuture<Void> open(SharedSubscriptionOptions options) {
    String text = options.filter().text();
    QueueFeed known = feeds.get(text);
    if (known != null) {
      known.replace(options);
      return MqttSessionContext.DONE;
    }
    if (feeds.size() == MqttLimits.QUEUE_SUBSCRIPTIONS_MAX) {
      return failedFuture(
          ReasonCode.QUOTA_EXCEEDED.error(
              "a session must not have more than %d subscriptions to $share and $queue"
                  .formatted(MqttLimits.QUEUE_SUBSCRIPTIONS_MAX)));
    }
    QueueFeed feed = new QueueFeed(link, session, outbox, options);
    return feed.open()
        .exceptionallyCompose(failure ->
            MqttFailures.of(failure).reason().rejectsFilter()
                ? leave(options.filter()).thenCompose(_ -> failedFuture(failure))
                : failedFuture(failure))
        .thenRunAsync(() -> feeds.put(text, feed), link.loop());
  }

  private CompletableFuture<Void> leave(MqttTopicFilter.OfQueue filter) {
    return filter instanceof MqttTopicFilter.Shared
        ? session.leaveShared(filter.queue())
        : MqttSessionContext.DONE;
  }

  private CompletableFuture<Void> forget(String note, Throwable failure) {
    if (!MqttFailures.of(failure).reason().rejectsFilter()) {
      return failedFuture(failure);
    }
    Set<String> rest = new HashSet<>(session.notes());
    rest.remove(note);
    return session.storeNotes(rest).thenCompose(_ -> failedFuture(failure));
  }

  private CompletableFuture<Void> store() {
    return session.storeNotes(
        feeds.values().stream().map(feed -> feed.options().toNote()).collect(Collectors.toSet()));
  }
}

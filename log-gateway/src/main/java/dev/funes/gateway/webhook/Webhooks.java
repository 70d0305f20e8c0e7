package dev.funes.gateway.webhook;

import dev.funes.broker.quota.SharedCap;
import dev.funes.cluster.CatalogKind;
import dev.funes.gateway.AllowedUrls;
import dev.funes.gateway.declare.SubscriberDefinitions;
import dev.funes.gateway.forward.ForwardContext;
import dev.funes.gateway.forward.ForwardingWorkers;
import dev.funes.gateway.forward.LeaderTasks;
import dev.funes.time.ClusterTime;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs a {@link Webhook} for each subscribed URL whose topic this node leads, until it is closed.
 */
public final class Webhooks implements AutoCloseable {
  /** Of the records that all requests in flight were made from. */
  private static final int IN_FLIGHT_BYTES_MAX = 16 << 20;

  private static final int MODEST_BYTES_MAX = 128 << 10;

  /**
   * What the webhooks of a node share.
   *
   * @param nextChange its latch opens when a subscriber may have changed
   */
  record Shared(
      ForwardContext node,
      ClusterTime clock,
      SubscriberDefinitions subscribers,
      WebhookClient poster,
      ForwardingWorkers workers,
      SharedCap<Long> bytes,
      WebhookMeters meters,
      AtomicReference<CountDownLatch> nextChange) {}

  private final ForwardingWorkers workers = new ForwardingWorkers();
  private final WebhookClient poster;

  public Webhooks(
      ForwardContext node,
      ClusterTime clock,
      SubscriberDefinitions subscribers,
      AllowedUrls allowed) {
    var meters = new WebhookMeters(node.broker().metrics().registry());
    this.poster = new WebhookClient(allowed, meters);
    var shared =
        new Shared(
            node,
            clock,
            subscribers,
            poster,
            workers,
            new SharedCap<>(IN_FLIGHT_BYTES_MAX, MODEST_BYTES_MAX),
            meters,
            new AtomicReference<>(new CountDownLatch(1)));
    Runnable assign =
        workers.repeat(
            "assign URLs",
            new LeaderTasks(node, workers, CatalogKind.BINDING, entry -> job(shared, entry.id())));
    node.broker()
        .catalog()
        .addListener(update -> {
          if (update.keys().stream().anyMatch(key -> key.kind() == CatalogKind.BINDING)
              && !node.routes().urls().isEmpty()) {
            shared.nextChange().getAndSet(new CountDownLatch(1)).countDown();
            assign.run();
          }
        });
  }

  @Override
  public void close() {
    workers.close();
    poster.close();
  }

  private static Optional<LeaderTasks.Job> job(Shared shared, long entryId) {
    return Optional.ofNullable(shared.node().routes().urls().get(entryId))
        .map(url ->
            new LeaderTasks.Job(url.stored().getSourceTopic(), () -> new Webhook(shared, entryId)));
  }
}

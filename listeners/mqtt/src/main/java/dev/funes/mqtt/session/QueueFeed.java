package dev.funes.mqtt.session;

import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.funes.gateway.BindingSpec;
import dev.funes.gateway.Disposition;
import dev.funes.gateway.GatewayClient;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.gateway.MessageSink;
import dev.funes.gateway.QueueArguments;
import dev.funes.gateway.QueueSpec;
import dev.funes.gateway.QueueStatus;
import dev.funes.gateway.Received;
import dev.funes.gateway.Subscription;
import dev.funes.gateway.TopicSession;
import dev.funes.mqtt.message.Delivered;
import dev.funes.mqtt.message.Filter;
import dev.funes.mqtt.wire.Publication;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Consumes the queue of one subscription. The gateway calls the sink's methods on its own threads;
 * all state belongs to the event loop.
 */
final class QueueFeed implements MessageSink {
  /** Small, so that the subscribers of a queue share its backlog. */
  private static final int CREDIT_MAX = 100;

  /** How long a shared subscription collects messages after its last subscriber has left. */
  private static final Duration SHARE_EXPIRY = Duration.ofDays(1);

  private static final QueueArguments OF_SHARE =
      new QueueArguments(
          OptionalLong.empty(),
          OptionalLong.empty(),
          OptionalLong.of(SHARE_EXPIRY.toMillis()),
          OptionalLong.empty(),
          OptionalLong.empty(),
          Optional.empty(),
          Optional.empty(),
          false);

  private final Link link;
  private final Outbox outbox;
  private QueueOptions options;
  private @Nullable Subscription subscription;
  private boolean started;
  private boolean cancelled;

  QueueFeed(Link link, Outbox outbox, QueueOptions options) {
    this.link = link;
    this.outbox = outbox;
    this.options = options;
  }

  QueueOptions options() {
    return options;
  }

  void replace(QueueOptions replacement) {
    options = replacement;
  }

  /** Creates the queue if it is missing, and adds a consumer without credit. */
  CompletableFuture<Void> open() {
    GatewayClient gateway = link.gateway();
    String queue = options.filter().queue();
    Supplier<CompletableFuture<Subscription>> subscribe =
        () -> gateway.subscribe(queue, false, this);
    CompletableFuture<Subscription> opened =
        switch (options.filter()) {
          case Filter.Shared shared ->
              declare(queue, OF_SHARE)
                  .thenCompose(
                      _ ->
                          gateway.bind(
                              new BindingSpec(
                                  TopicSession.EXCHANGE,
                                  queue,
                                  false,
                                  shared.bindingKey(),
                                  Map.of(),
                                  Set.of())))
                  .thenCompose(_ -> subscribe.get());
          case Filter.Named _ ->
              subscribe
                  .get()
                  .exceptionallyCompose(
                      failure ->
                          GatewayException.from(failure).kind() == GatewayException.Kind.NOT_FOUND
                              ? declare(queue, QueueArguments.NONE)
                                  .thenCompose(_ -> subscribe.get())
                              : failedFuture(failure));
        };
    return opened.thenAcceptAsync(result -> subscription = result, link.loop());
  }

  /** Grants the first credit. Later calls do nothing. */
  void start() {
    if (!started && subscription != null) {
      started = true;
      subscription.grant(Math.min(CREDIT_MAX, outbox.inFlightMax()));
    }
  }

  void resume() {
    if (subscription != null) {
      subscription.onReady();
    }
  }

  /** The client may still acknowledge what it has received. Never fails. */
  CompletableFuture<Void> cancel() {
    cancelled = true;
    return subscription == null ? Link.DONE : subscription.cancel();
  }

  @Override
  public boolean isReady() {
    return outbox.isReady();
  }

  @Override
  public void deliver(List<Received> leases) {
    List<Message> messages = leases.stream().map(Received::takeMessage).toList();
    long bytes = messages.stream().mapToLong(each -> Delivered.payload(each).length).sum();
    link.output().expect(bytes);
    link.loop()
        .execute(
            () -> {
              link.output().expect(-bytes);
              for (int i = 0; i < leases.size(); i++) {
                send(leases.get(i), messages.get(i));
              }
            });
  }

  @Override
  public void fail(GatewayException cause) {
    link.loop()
        .execute(
            () -> {
              if (!cancelled) {
                link.fail(cause);
              }
            });
  }

  private CompletableFuture<QueueStatus> declare(String queue, QueueArguments arguments) {
    return link.gateway().declareQueue(new QueueSpec(queue, true, false, false, arguments));
  }

  private void send(Received lease, Message message) {
    if (cancelled || !link.output().isOpen()) {
      var _ = link.gateway().settle(List.of(lease), Disposition.RETURN);
      return;
    }
    String topic = options.filter().text();
    int qos = options.qos();
    if (options.filter() instanceof Filter.Shared shared) {
      if (shared.hides(message.routingKey())) {
        ended(lease, Outbox.Result.ACCEPTED);
        return;
      }
      topic = Delivered.topic(message);
      qos = Math.min(qos, Delivered.qos(message));
    }
    Publication publication =
        new Publication(
            topic,
            Delivered.payload(message),
            qos,
            options.keepsRetainedFlag() && Delivered.wasRetained(message),
            link.properties(
                message, options.identifier() == 0 ? List.of() : List.of(options.identifier())));
    outbox.add(
        new Outbox.Delivery(
            publication,
            qos == 0 ? 0 : outbox.nextQueueId(),
            qos > 0 && lease.deliveryCount() > 1,
            result -> ended(lease, result)));
  }

  /** MQTT has no response to an acknowledgement. If it is lost, the message is delivered again. */
  private void ended(Received lease, Outbox.Result result) {
    var _ =
        link.gateway()
            .settle(
                List.of(lease),
                result == Outbox.Result.ACCEPTED ? Disposition.ACK : Disposition.REJECT);
    if (!cancelled && subscription != null && link.output().isOpen()) {
      subscription.grant(1);
    }
  }
}

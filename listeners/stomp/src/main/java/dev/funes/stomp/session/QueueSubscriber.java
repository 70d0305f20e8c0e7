package dev.funes.stomp.session;

import static dev.funes.gateway.ConsumerSubscription.CREDIT_MAX;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.PrintableText;
import dev.funes.gateway.ConsumerSubscription;
import dev.funes.gateway.Disposition;
import dev.funes.gateway.GatewayClient;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.gateway.MessageOperations;
import dev.funes.gateway.MessageSelector;
import dev.funes.gateway.MessageSink;
import dev.funes.gateway.ReceivedMessage;
import dev.funes.proto.v1.ConsumerDetails;
import dev.funes.proto.v1.ConsumerSummary;
import dev.funes.record.Header;
import dev.funes.stomp.message.StompDestination;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Consumes a queue. The gateway calls the sink's methods on its own threads. */
final class QueueSubscriber extends StompSubscriber<ReceivedMessage> implements MessageSink {
  private static final int OVERHEAD_BYTES = 128;
  private static final int TAG_CHARS_MAX = 200;

  private final GatewayClient gateway;
  private final StompDeliveries deliveries;
  private @Nullable ConsumerSubscription subscription;
  private boolean cancelled;
  private int unsettled;

  /** Credit that has not led to a delivery yet. */
  private int expected;

  private record Waiting(ReceivedMessage received, Message message) {}

  /** Messages of a stream for which the connection has no room. They count as unsent output. */
  private final List<Waiting> waiting = new ArrayList<>();

  QueueSubscriber(
      SessionContext context, GatewayClient gateway, Options options, StompDeliveries deliveries) {
    super(context, options);
    this.gateway = gateway;
    this.deliveries = deliveries;
  }

  /** Starts deliveries when the gateway has accepted this sink, and returns the queue's name. */
  CompletableFuture<String> start(CompletableFuture<ConsumerSubscription> subscribing) {
    return subscribing.thenApplyAsync(
        started -> {
          subscription = started;
          refill();
          return started.queue();
        },
        context.loop());
  }

  @Override
  public boolean isReady() {
    return context.output().acceptsDeliveries();
  }

  @Override
  public void deliver(List<ReceivedMessage> delivered) {
    List<ReceivedMessage> received = new ArrayList<>(delivered.size());
    List<Message> messages = new ArrayList<>(delivered.size());
    List<ReceivedMessage> discarded = new ArrayList<>();
    for (ReceivedMessage each : delivered) {
      Message message = take(each);
      if (options.discards(message)) {
        discarded.add(each);
      } else {
        received.add(each);
        messages.add(message);
      }
    }
    long bytes = messages.stream().mapToLong(QueueSubscriber::bytes).sum();
    context.output().expect(bytes);
    context
        .loop()
        .execute(() -> {
          context.output().expect(-bytes);
          if (!discarded.isEmpty()) {
            expected -= discarded.size();
            var _ = gateway.settle(discarded, Disposition.ACK);
          }
          send(received, messages);
        });
  }

  @Override
  public void fail(GatewayException cause) {
    context
        .loop()
        .execute(() -> {
          if (!cancelled) {
            context.fail().accept(cause);
          }
        });
  }

  @Override
  public ConsumerSummary describe() {
    return ConsumerSummary.newBuilder()
        .setTag(PrintableText.of(options.id(), TAG_CHARS_MAX))
        .setAutoAck(options.mode() == AckMode.AUTO)
        .setPrefetch(options.prefetch() == Options.UNLIMITED ? 0 : options.prefetch())
        .build();
  }

  @Override
  public ConsumerDetails details(LongUnaryOperator timeoutMillis) {
    MessageSelector selector = options.selector();
    return ConsumerDetails.newBuilder()
        .setTag(options.id())
        .setPrefetch(describe().getPrefetch())
        .setSelector(selector == null ? "" : selector.text())
        .setTimeoutMillis(timeoutMillis.applyAsLong(context.holding().timeoutMillis()))
        .build();
  }

  @Override
  void resume() {
    if (subscription != null) {
      subscription.onReady();
    }
  }

  @Override
  void tick() {
    sendWaiting();
    refill(); // Other connections may have made room.
  }

  @Override
  CompletableFuture<Void> cancel() {
    cancelled = true;
    sendWaiting();
    return subscription == null ? SessionContext.DONE : subscription.cancel();
  }

  @Override
  CompletableFuture<Void> settle(
      MessageOperations target, List<ReceivedMessage> messages, Disposition disposition) {
    messages.forEach(deliveries.held::remove);
    CompletableFuture<Void> settled = target.settle(messages, disposition);
    int count = messages.size();
    if (disposition == Disposition.REQUEUE) {
      // Earlier credit would let a later message overtake the requeued ones.
      return settled.whenCompleteAsync((_, _) -> countSettled(count), context.loop());
    }
    countSettled(count);
    return settled;
  }

  private void countSettled(int count) {
    unsettled -= count;
    sendWaiting();
    refill();
  }

  private void refill() {
    int room =
        options.mode() == AckMode.AUTO
            ? CREDIT_MAX
            : Math.min(options.prefetch() - unsettled, deliveries.held.room());
    int more = Math.min(room, CREDIT_MAX) - expected;
    if (more > 0 && subscription != null && !cancelled) {
      expected += more;
      subscription.grant(more);
    }
  }

  private void send(List<ReceivedMessage> received, List<Message> messages) {
    if (cancelled || !context.output().isOpen()) {
      var _ = gateway.settle(received, Disposition.RETURN);
      return;
    }
    List<ReceivedMessage> sent = new ArrayList<>(received.size());
    for (int i = 0; i < received.size(); i++) {
      ReceivedMessage each = received.get(i);
      if (deliveries.held.absorb(each)) {
        continue;
      }
      if (options.mode() != AckMode.AUTO) {
        if (each.isFromStream() && (deliveries.held.room() == 0 || !waiting.isEmpty())) {
          waiting.add(new Waiting(each, messages.get(i)));
          context.output().expect(bytes(messages.get(i)));
          expected++;
          continue;
        }
        if (deliveries.held.room() == 0) { // Other subscriptions had credit for the same room.
          var _ = gateway.settle(List.of(each), Disposition.RETURN);
          continue;
        }
        deliveries.held.add(each);
      }
      sent.add(each);
      StompDestination sentTo =
          options.destination().type() == StompDestination.Type.TEMP_QUEUE
              ? options.destination()
              : StompDestination.of(messages.get(i), each.queue());
      deliveries.send(this, each, messages.get(i), sentTo, each.deliveryCount() > 1);
    }
    expected -= received.size();
    unsettled += sent.size();
    if (options.mode() == AckMode.AUTO) {
      var _ =
          settle(gateway, sent, Disposition.ACK); // If this fails, the queue delivers them again.
    } else {

      refill();
    }
  }

  private void sendWaiting() {
    if (!waiting.isEmpty()) {
      List<ReceivedMessage> received = waiting.stream().map(Waiting::received).toList();
      List<Message> messages = waiting.stream().map(Waiting::message).toList();
      waiting.clear();
      context.output().expect(-messages.stream().mapToLong(QueueSubscriber::bytes).sum());
      send(received, messages);
    }
  }

  private static Message take(ReceivedMessage received) {
    Message message = received.takeMessage();
    if (!received.isFromStream()) {
      return message;
    }
    List<Header> headers = new ArrayList<>(message.headers());
    received
        .streamHeaders()
        .forEach((name, value) -> headers.add(new Header(name, value.toString().getBytes(UTF_8))));
    return new Message(
        message.exchange(),
        message.routingKey(),
        message.key(),
        message.value(),
        headers,
        message.isRouted());
  }

  private static long bytes(Message message) {
    long bytes = OVERHEAD_BYTES + length(message.key()) + length(message.value());
    for (Header header : message.headers()) {
      bytes += header.name().length() + length(header.value());
    }
    return bytes;
  }

  private static long length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }
}

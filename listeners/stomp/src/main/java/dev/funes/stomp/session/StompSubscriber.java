package dev.funes.stomp.session;

import dev.funes.gateway.ConsumerOptions;
import dev.funes.gateway.Disposition;
import dev.funes.gateway.Message;
import dev.funes.gateway.MessageOperations;
import dev.funes.gateway.MessageSelector;
import dev.funes.gateway.StreamOptions;
import dev.funes.stomp.frame.ClientFrame;
import dev.funes.stomp.message.QueueHeaders;
import dev.funes.stomp.message.StompDestination;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The source of one subscription's messages. Only the event loop calls these methods. */
abstract class StompSubscriber<T> {
  /** When a message counts as consumed. */
  enum AckMode {
    /** When it is sent. */
    AUTO,
    /** When the client settles it or a later message of the subscription. */
    CLIENT,
    CLIENT_INDIVIDUAL
  }

  /**
   * What a SUBSCRIBE frame asks for.
   *
   * @param prefetch the messages that may be unacknowledged
   * @param selector null for all messages
   * @param ownsSource true if no other subscription could get what the selector excludes
   */
  record Options(
      String id,
      StompDestination destination,
      AckMode mode,
      int prefetch,
      ConsumerOptions consumer,
      @Nullable MessageSelector selector,
      boolean ownsSource) {
    static final int UNLIMITED = Integer.MAX_VALUE;

    Options withStream(StreamOptions stream) {
      return new Options(
          id, destination, mode, prefetch, consumer.withStream(stream), selector, ownsSource);
    }

    Options withOwnSource() {
      return new Options(id, destination, mode, prefetch, consumer, selector, true);
    }

    /** The options for the gateway, which applies the selector if the queue is shared. */
    ConsumerOptions selecting() {
      return selector == null || ownsSource ? consumer : selector.applyTo(consumer);
    }

    /** True if the subscriber must acknowledge the message instead of sending it. */
    boolean discards(Message message) {
      return ownsSource && selector != null && !selector.test(message);
    }

    static Options of(ClientFrame frame, String id, boolean ignoresSelector) {
      AckMode mode =
          switch (frame.headers().getOrDefault("ack", "auto")) {
            case "auto" -> AckMode.AUTO;
            case "client" -> AckMode.CLIENT;
            case "client-individual" -> AckMode.CLIENT_INDIVIDUAL;
            default -> throw frame.invalid("ack", "auto, client or client-individual");
          };
      String count = frame.headers().getOrDefault("prefetch-count", "0");
      if (!count.matches("\\d{1,9}")) {
        throw frame.invalid("prefetch-count", "a number");
      }
      int prefetch = mode == AckMode.AUTO ? 0 : Integer.parseInt(count);
      String selector = ignoresSelector ? "" : frame.headers().getOrDefault("selector", "");
      return new Options(
          id,
          StompDestination.parse(frame.required("destination")),
          mode,
          prefetch == 0 ? UNLIMITED : prefetch,
          QueueHeaders.consumer(frame),
          selector.isBlank() ? null : MessageSelector.compile(selector),
          false);
    }
  }

  final SessionContext context;
  final Options options;

  /** What settles each unacknowledged message, by the number of its delivery, in order. */
  private final Map<Long, T> unacked = new LinkedHashMap<>();

  StompSubscriber(SessionContext context, Options options) {
    this.context = context;
    this.options = options;
  }

  /** The client has read earlier messages. */
  abstract void resume();

  /** Runs once a second. */
  void tick() {}

  /** Ends deliveries. Unacknowledged messages can still be settled. Never fails. */
  abstract CompletableFuture<Void> cancel();

  abstract CompletableFuture<Void> settle(
      MessageOperations target, List<T> messages, Disposition disposition);

  final void hold(long delivery, T message) {
    unacked.put(delivery, message);
  }

  /** Returns the deliveries that an ACK or NACK of this unacknowledged one applies to. */
  final List<Long> coveredBy(long delivery) {
    return options.mode() == AckMode.CLIENT
        ? unacked.keySet().stream().takeWhile(earlier -> earlier <= delivery).toList()
        : unacked.containsKey(delivery) ? List.of(delivery) : List.of();
  }

  /** Removes the deliveries, and returns the action that settles them. */
  final Function<MessageOperations, CompletableFuture<Void>> release(
      List<Long> deliveries, Disposition disposition) {
    List<T> messages =
        deliveries.stream().map(each -> Objects.requireNonNull(unacked.remove(each))).toList();
    return target -> settle(target, messages, disposition);
  }
}

package dev.funes.stomp.session;

import dev.funes.gateway.Disposition;
import dev.funes.gateway.HeldMessages;
import dev.funes.gateway.Message;
import dev.funes.stomp.frame.ClientFrame;
import dev.funes.stomp.frame.StompRejections;
import dev.funes.stomp.frame.StompVersion;
import dev.funes.stomp.message.HeaderMapping;
import dev.funes.stomp.message.StompDestination;
import io.netty.handler.codec.stomp.StompCommand;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Sends the MESSAGE frames of a connection, and applies its ACK and NACK frames. */
final class StompDeliveries {
  private static final int UNACKED_HEAP_BYTES = 300;

  /** The unacknowledged messages that come from queues. */
  final HeldMessages held;

  private final SessionContext context;

  /** Keeps an id from an earlier connection from settling another message. */
  private final String idPrefix;

  private final Map<Long, StompSubscriber<?>> unacked = new HashMap<>();
  private long last;

  StompDeliveries(SessionContext context) {
    this.context = context;
    this.held = new HeldMessages(context.holding());
    this.idPrefix = context.id() + "-";
  }

  /**
   * Sends a message to the client.
   *
   * @param handle what the subscriber needs to settle it
   */
  <T> void send(
      StompSubscriber<T> subscriber,
      T handle,
      Message message,
      StompDestination sentTo,
      boolean redelivered) {
    long delivery = ++last;
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("subscription", subscriber.options.id());
    // A record's key can be any bytes, but every MESSAGE frame needs a destination.
    headers.put(
        "destination",
        sentTo
            .text()
            .replace('\0', '?')
            .replace('\r', '?')
            .replace('\n', context.version() == StompVersion.V1_0 ? '?' : '\n'));
    headers.put("message-id", idPrefix + delivery);
    headers.put("redelivered", Boolean.toString(redelivered));
    if (subscriber.options.mode() != StompSubscriber.AckMode.AUTO) {
      unacked.put(delivery, subscriber);
      subscriber.hold(delivery, handle);
      if (context.version() == StompVersion.V1_2) {
        headers.put("ack", idPrefix + delivery);
      }
    }
    HeaderMapping.addToFrame(
        message, context.clock().millis(), context.output()::canWrite, headers);
    context.output().deliver(headers, Objects.requireNonNullElse(message.value(), new byte[0]));
    context.meters().count(StompMeters.Event.DELIVERED, 1);
  }

  /** Validates an ACK or NACK frame, and returns the action that applies it. */
  FrameAction prepareSettlement(ClientFrame frame) {
    String id = frame.required(context.version() == StompVersion.V1_2 ? "id" : "message-id");
    long delivery = number(id);
    if (delivery < 1 || delivery > last) {
      throw StompRejections.invalid(
          "this connection has not received a message " + StompRejections.quoted(id));
    }
    if (frame.command() == StompCommand.ACK) {
      return settlement(delivery, Disposition.ACK, StompMeters.Event.ACKED);
    }
    return frame.flag("requeue", true)
        ? settlement(delivery, Disposition.REQUEUE, StompMeters.Event.REQUEUED)
        : settlement(delivery, Disposition.REJECT, StompMeters.Event.REJECTED);
  }

  /** Call it when the connection ends. */
  void clear() {
    held.clear();
    unacked.clear();
  }

  long heapBytes() {
    return held.heapBytes() + (long) (unacked.size() - held.size()) * UNACKED_HEAP_BYTES;
  }

  /**
   * Ignores a settled message: a cumulative ACK from another thread may have overtaken this one.
   */
  private FrameAction settlement(long delivery, Disposition disposition, StompMeters.Event event) {
    return (target, later) -> {
      StompSubscriber<?> subscriber = unacked.get(delivery);
      if (subscriber == null) {
        return FrameProgress.DONE;
      }
      List<Long> covered = subscriber.coveredBy(delivery);
      if (covered.isEmpty()) {
        return FrameProgress.DONE;
      }
      covered.forEach(unacked::remove);
      context.meters().count(event, covered.size());
      var release = subscriber.release(covered, disposition);
      return FrameProgress.pipelined(
          subscriber instanceof QueueSubscriber && disposition.removes()
              ? release.apply(target)
              : later.apply(() -> release.apply(context.gateway())));
    };
  }

  private long number(String id) {
    try {
      return id.startsWith(idPrefix) ? Long.parseLong(id.substring(idPrefix.length())) : 0;
    } catch (NumberFormatException e) {
      return 0;
    }
  }
}

package dev.funes.mqtt.session;

import dev.funes.broker.quota.SpoolAccount;
import dev.funes.gateway.SessionSpec;
import dev.funes.mqtt.wire.MqttPublication;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the deliveries of topics and queues in order, and keeps their sum within the client's
 * Receive Maximum. Only the event loop calls it, except where a method says otherwise.
 */
final class MqttOutbox {
  /** How a delivery ended. */
  enum Result {
    ACCEPTED,
    /** The client reported an error, or the packet exceeds its Maximum Packet Size. */
    REJECTED
  }

  /**
   * A message for the client.
   *
   * @param packetId 0 with QoS 0, which is accepted when it is sent
   */
  record Delivery(
      MqttPublication publication, int packetId, boolean duplicate, Consumer<Result> ended) {}

  /** A delivery that has to wait for acknowledgements. Its payload may be in the spool. */
  private record Waiting(Delivery delivery, SpoolAccount.@Nullable Bytes payload) {}

  private static final int SPOOLED_BYTES_MIN = 4 << 10;

  private final MqttSessionContext link;
  private final int inFlightMax;
  private final Deque<Waiting> waiting = new ArrayDeque<>(1);
  private final Map<Integer, Consumer<Result>> inFlight = new HashMap<>();
  private Runnable onReady = () -> {};
  private long waitingBytes;
  private volatile boolean blocked;
  private int lastQueueId = ThreadLocalRandom.current().nextInt(SessionSpec.ID_MAX + 1, 0x10000);

  MqttOutbox(MqttSessionContext link, int inFlightMax) {
    this.link = link;
    this.inFlightMax = inFlightMax;
  }

  /** Sets what runs when deliveries no longer wait for acknowledgements. */
  void whenReady(Runnable action) {
    onReady = action;
  }

  /** Any thread. */
  boolean isReady() {
    return !blocked && link.output().acceptsDeliveries();
  }

  int inFlightMax() {
    return inFlightMax;
  }

  long waitingBytes() {
    return waitingBytes;
  }

  /** Returns an unused packet id from the range that the gateway leaves to queues. */
  int nextQueueId() {
    do {
      lastQueueId = lastQueueId == 0xFFFF ? SessionSpec.ID_MAX + 1 : lastQueueId + 1;
    } while (inFlight.containsKey(lastQueueId));
    return lastQueueId;
  }

  void add(Delivery delivery) {
    byte[] payload = delivery.publication.payload();
    boolean spools = payload.length >= SPOOLED_BYTES_MIN && !(waiting.isEmpty() && fits(delivery));
    waiting.add(
        spools
            ? new Waiting(withPayload(delivery, new byte[0]), link.output().spool().hold(payload))
            : new Waiting(delivery, null));
    waitingBytes += spools ? 0 : payload.length;
    send();
  }

  /** Counts a delivery that the client has received, possibly on an earlier connection. */
  void received(int packetId, Consumer<Result> ended) {
    if (inFlight.put(packetId, ended) == null) {
      withdraw(packetId);
      send();
    }
  }

  /** Returns false if the delivery has not been sent on this connection. */
  boolean end(int packetId, Result result) {
    Consumer<Result> ended = inFlight.remove(packetId);
    if (ended != null) {
      link.meters().count(MqttMeters.Event.ACKED);
      ended.accept(result);
    } else if (packetId <= SessionSpec.ID_MAX) {
      withdraw(packetId);
    }
    send();
    return ended != null;
  }

  /** A resumed client can respond to a delivery before it is sent again. */
  private void withdraw(int packetId) {
    for (Iterator<Waiting> each = waiting.iterator(); each.hasNext(); ) {
      Waiting next = each.next();
      if (next.delivery.packetId == packetId) {
        release(next);
        each.remove();
      }
    }
  }

  private void release(Waiting removed) {
    waitingBytes -= removed.delivery.publication.payload().length;
    if (removed.payload != null) {
      removed.payload.close();
    }
  }

  private boolean fits(Delivery delivery) {
    return delivery.packetId == 0 || inFlight.size() < inFlightMax;
  }

  private static Delivery withPayload(Delivery delivery, byte[] payload) {
    MqttPublication old = delivery.publication;
    return new Delivery(
        new MqttPublication(old.topic(), payload, old.qos(), old.retain(), old.properties()),
        delivery.packetId,
        delivery.duplicate,
        delivery.ended);
  }

  private void send() {
    while (!waiting.isEmpty() && link.output().isOpen() && fits(waiting.element().delivery)) {
      Waiting next = waiting.remove();
      Delivery delivery =
          next.payload == null ? next.delivery : withPayload(next.delivery, next.payload.take());
      release(next);
      if (!link.output().publish(delivery.publication, delivery.packetId, delivery.duplicate)) {
        link.meters().countTooLarge();
        delivery.ended.accept(Result.REJECTED);
        continue;
      }
      link.meters().count(MqttMeters.Event.DELIVERED);
      if (delivery.packetId == 0) {
        delivery.ended.accept(Result.ACCEPTED);
      } else {
        inFlight.put(delivery.packetId, delivery.ended);
      }
    }
    boolean wasBlocked = blocked;
    blocked = !waiting.isEmpty();
    if (wasBlocked && !blocked) {
      onReady.run();
    }
  }
}

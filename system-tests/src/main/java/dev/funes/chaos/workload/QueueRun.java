package dev.funes.chaos.workload;

import dev.funes.chaos.history.EventLog;
import dev.funes.chaos.history.QueueOp;
import dev.funes.chaos.history.QueueOp.Delivered;
import dev.funes.chaos.history.QueueOp.Queue;
import dev.funes.chaos.history.QueueOp.Send;
import dev.funes.client.ClientConfig;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** What the clients of the queue workload share. Thread-safe. */
final class QueueRun {
  /** Short, because an abandoned record holds up its key for this long. */
  static final Duration LEASE = Duration.ofSeconds(5);

  static final int RECORDS_PER_SECOND = 40;
  static final int BURST_MAX = 10;

  private static final int KEYS = 32;
  private static final int VALUE_BYTES_MAX = 900;

  final Shared shared;
  final EventLog<QueueOp> log;

  /** Set when the producers have stopped. Consumers then acknowledge everything. */
  volatile boolean draining;

  private final AtomicLong ids = new AtomicLong();

  QueueRun(Shared shared) {
    this.shared = shared;
    this.log = EventLog.open(shared.dir, QueueOp.class);
  }

  long now() {
    return shared.clock.nanos();
  }

  ClientConfig config() {
    return shared
        .access
        .user()
        .servers(shared.servers())
        .requestTimeout(KeyedRun.REQUEST_TIMEOUT)
        .deliveryTimeout(KeyedRun.DELIVERY_TIMEOUT)
        .build();
  }

  /** Makes a record, and records that it is about to be sent. */
  Send nextSend(Queue queue, SplittableRandom random) {
    Send send = new Send(now(), queue, ids.incrementAndGet(), random.nextInt(KEYS));
    log.add(send);
    return send;
  }

  /** A value starts with its record's id, which determines the rest. */
  static byte[] value(long id) {
    SplittableRandom random = new SplittableRandom(id);
    byte[] value = new byte[random.nextInt(Long.BYTES, VALUE_BYTES_MAX)];
    random.nextBytes(value);
    return ByteBuffer.wrap(value).putLong(id).array();
  }

  /** Records a delivery, and returns the id of its record. */
  long delivered(String holder, byte @Nullable [] value, long offset, long lease, boolean first) {
    long id = value == null || value.length < Long.BYTES ? 0 : ByteBuffer.wrap(value).getLong();
    log.add(
        new Delivered(now(), holder, id, offset, lease, first, Arrays.equals(value, value(id))));
    return id;
  }
}

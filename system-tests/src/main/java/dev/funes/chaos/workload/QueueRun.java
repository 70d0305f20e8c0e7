package dev.funes.chaos.workload;

import dev.funes.chaos.history.EventLog;
import dev.funes.chaos.history.QueueOp;
import dev.funes.chaos.history.QueueOp.Delivered;
import dev.funes.chaos.history.QueueOp.Queue;
import dev.funes.chaos.history.QueueOp.Send;
import dev.funes.client.ClientConfig;
import java.time.Duration;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The shared state of the queue workload's clients. Thread-safe. */
final class QueueRun {
  /** Short, because an abandoned record holds up its key for this long. */
  static final Duration LEASE = Duration.ofSeconds(5);

  private static final int RECORDS_PER_SECOND = 40;
  static final int BURST_MAX = 10;

  private static final int KEYS = 32;
  private static final int DELAY_MILLIS_MAX = 3_000;

  final WorkloadContext shared;
  final double recordsPerSecond;
  final EventLog<QueueOp> log;

  /** Set when the producers have stopped. Consumers then acknowledge everything. */
  volatile boolean draining;

  private final Set<Queue> confirmed = ConcurrentHashMap.newKeySet();
  private final AtomicLong ids = new AtomicLong();

  QueueRun(WorkloadContext shared, double rateShare) {
    this.recordsPerSecond = RECORDS_PER_SECOND * rateShare;
    this.shared = shared;
    this.log = EventLog.open(shared.dir, QueueOp.class);
  }

  long now() {
    return shared.clock.nanos();
  }

  ClientConfig config() {
    return shared.extraClient().build();
  }

  /** Makes a record, and records that it is about to be sent. */
  Send nextSend(Queue queue, SplittableRandom random) {
    Send send = new Send(now(), queue, ids.incrementAndGet(), random.nextInt(KEYS));
    log.add(send);
    return send;
  }

  /** Chooses and records a delay for one record in ten. Returns 0 for the others. */
  int nextDelayMillis(long id, SplittableRandom random) {
    if (random.nextInt(10) > 0) {
      return 0;
    }
    int millis = 1 + random.nextInt(DELAY_MILLIS_MAX);
    log.add(new QueueOp.Delayed(now(), id, millis));
    return millis;
  }

  void confirmed(Queue queue, long id) {
    log.add(new QueueOp.Confirmed(now(), id));
    confirmed.add(queue);
  }

  boolean hasStarted() {
    return confirmed.size() == Queue.values().length;
  }

  /** Records a delivery, and returns the id of its record. */
  long delivered(String holder, byte @Nullable [] value, long offset, long lease, boolean first) {
    long id = IdValues.SMALL.id(value);
    log.add(new Delivered(now(), holder, id, offset, lease, first, id != IdValues.CORRUPT));
    return id;
  }
}

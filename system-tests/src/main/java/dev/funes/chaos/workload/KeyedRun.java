package dev.funes.chaos.workload;

import dev.funes.chaos.history.EventLog;
import dev.funes.chaos.history.KeyedOp;
import dev.funes.chaos.history.KeyedOp.Ack;
import dev.funes.chaos.history.KeyedOp.Kind;
import dev.funes.chaos.history.KeyedOp.Plan;
import dev.funes.chaos.history.KeyedOp.Send;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Isolation;
import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;

/** The shared state of the keyed workloads' clients. Thread-safe. */
final class KeyedRun {
  /** Short, because every abandoned transaction holds readers and compaction up for this long. */
  static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(6);

  static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(20);

  static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
  private static final int HOT_KEYS = 8;
  private static final int WARM_KEYS = 12;
  private static final int RECORDS_PER_NEW_KEY = 10;

  final WorkloadContext shared;
  final Plan plan;
  final EventLog<KeyedOp> log;

  private final AtomicLong ids = new AtomicLong();
  private final AtomicIntegerArray sent;

  KeyedRun(WorkloadContext shared, Plan plan, EventLog<KeyedOp> log) {
    this.shared = shared;
    this.plan = plan;
    this.log = log;
    this.sent = new AtomicIntegerArray(plan.parts().size());
  }

  long now() {
    return shared.clock.nanos();
  }

  long nextId() {
    return ids.incrementAndGet();
  }

  TopicPartition name(int part) {
    return plan.parts().get(part).name();
  }

  /** The partition of a copying group that gets a record. */
  TopicPartition copyOf(String group, KeyedRecord record) {
    return new TopicPartition(group, Math.floorMod(record.id(), KeyedTopics.COPY_PARTITIONS));
  }

  SplittableRandom random(String client) {
    return new SplittableRandom(shared.info.seed() ^ client.hashCode());
  }

  ClientConfig.Builder nativeConfig() {
    return shared.extraClient();
  }

  Admin admin(Isolation isolation) {
    return Admin.open(
        shared
            .access
            .admin()
            .servers(shared.servers())
            .requestTimeout(REQUEST_TIMEOUT)
            .isolation(isolation)
            .build());
  }

  /** Sends a new record, and records the send and its acknowledgement. */
  CompletableFuture<?> send(
      String writer, KeyedSender sender, long transaction, int part, SplittableRandom random) {
    KeyedRecord record = nextRecord(part, random);
    log.add(
        new Send(
            writer, now(), record.id(), transaction, part, record.key(), record.value() == null));
    return sender
        .send(name(part), record)
        .thenAccept(offset -> log.add(new Ack(now(), record.id(), offset)));
  }

  /**
   * A few hot keys are overwritten all the time, at times with large values, so that a rewrite has
   * several pieces. Most others are written for a while and then left alone, so that a lost value
   * or a resurrected key stays visible. A rare write to an old key makes an old segment dirty.
   */
  private KeyedRecord nextRecord(int part, SplittableRandom random) {
    int oldestWarmKey = HOT_KEYS + sent.getAndIncrement(part) / RECORDS_PER_NEW_KEY;
    int dice = random.nextInt(100);
    int key =
        dice < 30
            ? random.nextInt(HOT_KEYS)
            : dice < 97 ? oldestWarmKey + random.nextInt(WARM_KEYS) : random.nextInt(oldestWarmKey);
    boolean isCompacted = plan.parts().get(part).kind() == Kind.COMPACTED;
    if (isCompacted && random.nextInt(4) == 0) {
      return new KeyedRecord(nextId(), key, null);
    }
    boolean isLarge = isCompacted && dice < 3;
    return KeyedRecord.of(
        nextId(), key, isLarge ? random.nextInt(64 << 10, 512 << 10) : random.nextInt(16, 700));
  }
}

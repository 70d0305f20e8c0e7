package dev.funes.chaos.idempotence;

import dev.funes.chaos.history.RecordValue;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.ServerAddress;
import dev.funes.record.Compression;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** One producer, and its share of the sends. */
final class SendLoop {
  private static final int BATCH_BYTES = 4 << 10; // queued batches may grow beyond this
  private static final int VALUE_BYTES = 32;
  private static final Duration DELIVERY_TIMEOUT = Duration.ofMinutes(15);
  private static final Duration LINGER = Duration.ofMillis(20);
  private static final long IDLE_NANOS = 1_000_000;
  private static final int TRIES_MAX = 64;

  private final int runId;
  private final int number;
  private final String topic;
  private final SendLedger[] ledgers;
  private final AtomicIntegerArray inFlight;
  private final SplittableRandom random;
  private final AtomicLong acknowledged;
  private final Consumer<Throwable> failed;

  SendLoop(
      int runId,
      int number,
      String topic,
      SendLedger[] ledgers,
      long seed,
      AtomicLong acknowledged,
      Consumer<Throwable> failed) {
    this.runId = runId;
    this.number = number;
    this.topic = topic;
    this.ledgers = ledgers;
    this.inFlight = new AtomicIntegerArray(ledgers.length);
    this.random = new SplittableRandom(seed * 53 + number);
    this.acknowledged = acknowledged;
    this.failed = failed;
  }

  /**
   * Sends {@code count} records and waits for their results.
   *
   * @param inFlightMax the limit of records in flight per partition; a low one makes smaller
   *     batches and so more faults
   * @param requestTimeout the time to detect a lost acknowledgement
   */
  void run(List<ServerAddress> servers, long count, int inFlightMax, Duration requestTimeout) {
    ClientConfig config =
        ClientConfig.builder()
            .servers(servers)
            .requestTimeout(requestTimeout)
            .deliveryTimeout(DELIVERY_TIMEOUT)
            .maxBlock(DELIVERY_TIMEOUT)
            .linger(LINGER)
            .batchBytes(BATCH_BYTES)
            .compression(Compression.NONE)
            .build();
    try (Producer producer = Producer.open(config)) {
      for (long i = 0; i < count; i++) {
        send(producer, partition(inFlightMax));
      }
      producer.flush();
    }
  }

  /** Waits for a partition that is below its in-flight limit. */
  private int partition(int inFlightMax) {
    while (true) {
      for (int i = 0; i < TRIES_MAX; i++) {
        int partition = random.nextInt(ledgers.length);
        if (inFlight.get(partition) < inFlightMax) {
          return partition;
        }
      }
      LockSupport.parkNanos(IDLE_NANOS);
    }
  }

  private void send(Producer producer, int partition) {
    SendLedger ledger = ledgers[partition];
    int seq = ledger.send();
    inFlight.incrementAndGet(partition);
    byte[] value = new RecordValue(runId, number, 0, partition, seq).encode(VALUE_BYTES);
    var _ =
        producer
            .send(new ProducerRecord(topic, partition, null, value, List.of(), ProducerRecord.NOW))
            .whenComplete((position, failure) -> {
              inFlight.decrementAndGet(partition);
              if (failure == null) {
                ledger.acknowledged(seq, position.offset());
                acknowledged.incrementAndGet();
              } else {
                ledger.failed(seq);
                failed.accept(failure);
              }
            });
  }
}

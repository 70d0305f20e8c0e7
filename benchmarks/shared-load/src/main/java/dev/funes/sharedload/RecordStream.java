package dev.funes.sharedload;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Producers of one topic, and a consumer group that must receive each acknowledged record. */
final class RecordStream implements Application {
  private static final long DRAIN_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  /** One producer's default buffer. Twenty full buffers would take longer to drain than a run. */
  private static final int UNACKNOWLEDGED_BYTES_MAX = 32 << 20;

  private final Load.Traffic traffic;
  private final List<byte[]> samples;
  private final int meanBytes;
  private final Topic topic;
  private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
  private final CompletableFuture<Exception> failure = new CompletableFuture<>();

  RecordStream(Load load, Load.Traffic traffic) throws Exception {
    this.traffic = traffic;
    this.samples = samples(load, traffic);
    this.meanBytes = samples.stream().mapToInt(each -> each.length).sum() / samples.size();
    this.topic = new Topic(load);
    for (int i = 0; i < traffic.producers(); i++) {
      producers.add(topic.newProducer(traffic.batchBytes(), traffic.compression()));
    }
  }

  private static List<byte[]> samples(Load load, Load.Traffic traffic) throws IOException {
    if (traffic.recordBytes() == 0) {
      return Files.readAllLines(Path.of(load.events())).stream()
          .map(event -> (" ".repeat(Long.BYTES) + event).getBytes(UTF_8))
          .toList();
    }
    byte[] value = new byte[traffic.recordBytes()];
    ThreadLocalRandom.current().nextBytes(value);
    return List.of(value);
  }

  @Override
  public Map<String, Double> run(Period period) throws Exception {
    Arrivals acknowledged = new Arrivals(period);
    Arrivals consumed = new Arrivals(period);
    CompletableFuture<Void> produced =
        CompletableFuture.allOf(
            producers.stream()
                .map(each ->
                    CompletableFuture.runAsync(
                        () -> produce(each, period, acknowledged), SharedLoad.THREADS))
                .toArray(CompletableFuture<?>[]::new));
    while ((!produced.isDone() || consumed.total() < acknowledged.total())
        && System.nanoTime() - period.endNanos() < DRAIN_NANOS_MAX) {
      var records = topic.consumer.poll(Topic.POLL);
      long now = System.nanoTime();
      records.forEach(record -> consumed.add(ByteBuffer.wrap(record.value()).getLong(), now));
    }
    produced.get();
    if (failure.isDone()) {
      throw failure.get();
    }
    if (consumed.total() != acknowledged.total()) {
      throw new IllegalStateException(
          "%d records were acknowledged, but %d consumed"
              .formatted(acknowledged.total(), consumed.total()));
    }
    topic.consumer.commitSync();
    // A system must not gain from leaving its consumer behind.
    double perSecond = Math.min(acknowledged.perSecond(), consumed.perSecond());
    return Map.of(
        "records_per_s",
        perSecond,
        "mib_per_s",
        perSecond * meanBytes / (1 << 20),
        "total_mib",
        (double) acknowledged.total() * meanBytes / (1 << 20),
        "ack_p50",
        acknowledged.millisAt(50),
        "ack_p99",
        acknowledged.millisAt(99),
        "ack_p999",
        acknowledged.millisAt(99.9),
        "ack_max",
        acknowledged.millisAt(100),
        "end_to_end_p50",
        consumed.millisAt(50),
        "end_to_end_p99",
        consumed.millisAt(99));
  }

  /** Each value starts with the time at which it was due, so a blocked producer hides no delay. */
  private void produce(
      KafkaProducer<byte[], byte[]> producer, Period period, Arrivals acknowledged) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    byte[][] values = samples.stream().map(byte[]::clone).toArray(byte[][]::new);
    Semaphore window = new Semaphore(UNACKNOWLEDGED_BYTES_MAX / traffic.producers() / meanBytes);
    long rate = traffic.recordsPerSecond();
    long gapNanos = rate == 0 ? 0 : TimeUnit.SECONDS.toNanos(traffic.producers()) / rate;
    long next = System.nanoTime() + random.nextLong(gapNanos + 1);
    for (int i = 0; next - period.endNanos() < 0; i = (i + 1) % values.length) {
      byte[] value = values[i];
      long due = next;
      if (rate > 0) {
        sleepUntil(due);
      }
      window.acquireUninterruptibly();
      ByteBuffer.wrap(value).putLong(due);
      byte[] key =
          traffic.keyed() ? ByteBuffer.allocate(8).putLong(random.nextLong()).array() : null;
      var _ =
          producer.send(
              new ProducerRecord<>(topic.name, key, value),
              (_, error) -> {
                window.release();
                if (error == null) {
                  acknowledged.add(due, System.nanoTime());
                } else {
                  failure.complete(error);
                }
              });
      next = rate == 0 ? System.nanoTime() : due + gapNanos;
    }
    producer.flush();
  }

  /** Sleeps at least a millisecond, because one wake-up per record would saturate the client. */
  private static void sleepUntil(long nanos) {
    for (long left = nanos - System.nanoTime(); left > 0; left = nanos - System.nanoTime()) {
      LockSupport.parkNanos(Math.max(left, 1_000_000));
    }
  }

  @Override
  public void close() {
    producers.forEach(KafkaProducer::close);
    topic.close();
  }
}

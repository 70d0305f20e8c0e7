package dev.funes.sharedload;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * A share group that drains a backlog. The size of the backlog, not the period, ends the
 * measurement.
 */
final class ShareBacklog implements Application {
  private static final int RECORDS = 1_000_000;
  private static final long WAIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(3);

  /** The number in a record that is not part of the backlog. */
  private static final int PROBE = -1;

  private final Topic topic;
  private final List<KafkaShareConsumer<byte[], byte[]>> members = new ArrayList<>();
  private final AtomicIntegerArray delivered = new AtomicIntegerArray(RECORDS);
  private final AtomicInteger missing = new AtomicInteger(RECORDS);

  ShareBacklog(Load load) throws Exception {
    topic = new Topic(load);
    for (int i = 0; i < load.traffic().producers(); i++) {
      members.add(topic.newShareConsumer());
    }
    byte[] value = new byte[load.traffic().recordBytes()];
    ThreadLocalRandom.current().nextBytes(value);
    try (var producer = topic.newProducer(Map.of())) {
      awaitMembers(producer, load.partitions());
      for (int i = 0; i < RECORDS; i++) {
        ByteBuffer.wrap(value).putInt(i);
        // A record that fails is never delivered, which fails the run.
        var _ = producer.send(new ProducerRecord<>(topic.name, i % load.partitions(), null, value));
      }
    }
  }

  /** Joining takes a few heartbeats, which must not count. It ends when all have had a probe. */
  private void awaitMembers(KafkaProducer<byte[], byte[]> producer, int partitions)
      throws Exception {
    byte[] probe = ByteBuffer.allocate(Integer.BYTES).putInt(PROBE).array();
    var joining = new ArrayList<>(members);
    long start = System.nanoTime();
    while (!joining.isEmpty()) {
      checkWait(start, "the members have not all received a record");
      for (int partition = 0; partition < partitions; partition++) {
        producer.send(new ProducerRecord<>(topic.name, partition, null, probe)).get();
      }
      for (var member : members) {
        if (!member.poll(Topic.POLL).isEmpty()) {
          joining.remove(member);
        }
      }
    }
  }

  @Override
  public Map<String, Double> run(Period period) throws Exception {
    long start = System.nanoTime();
    List<Future<Long>> draining = new ArrayList<>();
    for (var member : members) {
      draining.add(SharedLoad.THREADS.submit(() -> drain(member, start)));
    }
    long nanos = Long.MAX_VALUE;
    for (Future<Long> each : draining) {
      nanos = Math.min(nanos, each.get());
    }
    return Map.of("per_s", RECORDS * 1e9 / nanos);
  }

  /** Returns the time after which this member saw that every record has been delivered. */
  private long drain(KafkaShareConsumer<byte[], byte[]> member, long start) {
    while (missing.get() > 0) {
      checkWait(start, "the backlog has not been delivered");
      for (var record : member.poll(Topic.POLL)) {
        int number = ByteBuffer.wrap(record.value()).getInt();
        if (number != PROBE && delivered.getAndSet(number, 1) == 0) {
          missing.decrementAndGet();
        }
      }
    }
    return System.nanoTime() - start;
  }

  private static void checkWait(long start, String problem) {
    if (System.nanoTime() - start > WAIT_NANOS_MAX) {
      throw new IllegalStateException(problem);
    }
  }

  @Override
  public void close() {
    members.forEach(KafkaShareConsumer::close);
    topic.close();
  }
}

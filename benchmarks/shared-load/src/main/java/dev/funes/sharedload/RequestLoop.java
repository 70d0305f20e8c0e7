package dev.funes.sharedload;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Clients that each wait for one operation before they start the next. The topic is read only
 * afterwards, to check that it has every acknowledged record.
 */
final class RequestLoop implements Application {
  private static final int RECORDS_PER_TRANSACTION = 10;
  private static final long CHECK_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  private interface Operation {
    void run(long count) throws Exception;
  }

  private final Topic topic;
  private final byte[] value;
  private final int recordsPerOperation;
  private final List<Operation> clients = new ArrayList<>();
  private final List<Runnable> disconnects = new ArrayList<>();

  RequestLoop(Load load) throws Exception {
    topic = new Topic(load);
    value = new byte[load.traffic().recordBytes()];
    ThreadLocalRandom.current().nextBytes(value);
    recordsPerOperation =
        switch (load.kind()) {
          case SEND -> 1;
          case TRANSACTION -> RECORDS_PER_TRANSACTION;
          case COMMIT -> 0;
          case STREAM, SHARE -> throw new IllegalArgumentException(load.kind() + " is no loop");
        };
    for (int i = 0; i < load.traffic().producers(); i++) {
      String name = topic.name + "-" + i;
      clients.add(
          switch (load.kind()) {
            case SEND -> sender();
            case TRANSACTION -> transactions(name);
            default -> committer(name);
          });
    }
  }

  private Operation sender() {
    var producer = topic.newProducer(Map.of("linger.ms", 0));
    disconnects.add(producer::close);
    return _ -> producer.send(record()).get();
  }

  /** No consumer has joined the group, so only this constructor can give its metadata. */
  @SuppressWarnings("removal")
  private Operation transactions(String name) {
    var producer = topic.newProducer(Map.of("transactional.id", name));
    disconnects.add(producer::close);
    producer.initTransactions();
    return count -> {
      producer.beginTransaction();
      for (int i = 0; i < RECORDS_PER_TRANSACTION; i++) {
        // The commit fails if a record does.
        var _ = producer.send(record());
      }
      producer.sendOffsetsToTransaction(offset(count), new ConsumerGroupMetadata(name));
      producer.commitTransaction();
    };
  }

  private Operation committer(String name) {
    var consumer = topic.newConsumer(Map.of("group.id", name, "enable.auto.commit", false));
    disconnects.add(consumer::close);
    return count -> consumer.commitSync(offset(count));
  }

  private ProducerRecord<byte[], byte[]> record() {
    byte[] key = ByteBuffer.allocate(8).putLong(ThreadLocalRandom.current().nextLong()).array();
    return new ProducerRecord<>(topic.name, key, value);
  }

  private Map<TopicPartition, OffsetAndMetadata> offset(long offset) {
    return Map.of(new TopicPartition(topic.name, 0), new OffsetAndMetadata(offset));
  }

  @Override
  public Map<String, Double> run(Period period) throws Exception {
    Arrivals finished = new Arrivals(period);
    List<Future<?>> running = new ArrayList<>();
    for (Operation client : clients) {
      running.add(
          SharedLoad.THREADS.submit(() -> {
            for (long count = 0; !period.isOver(); count++) {
              long start = System.nanoTime();
              client.run(count);
              finished.add(start, System.nanoTime());
            }
            return null;
          }));
    }
    for (Future<?> each : running) {
      each.get();
    }
    checkStored(finished.total() * recordsPerOperation);
    return Map.of(
        "per_s", finished.perSecond(),
        "ack_p50", finished.millisAt(50),
        "ack_p99", finished.millisAt(99));
  }

  private void checkStored(long acknowledged) {
    long start = System.nanoTime();
    long consumed = 0;
    while (consumed < acknowledged && System.nanoTime() - start < CHECK_NANOS_MAX) {
      consumed += topic.consumer.poll(Topic.POLL).count();
    }
    if (consumed != acknowledged) {
      throw new IllegalStateException(
          "%d records were acknowledged, but %d consumed".formatted(acknowledged, consumed));
    }
  }

  @Override
  public void close() {
    disconnects.forEach(Runnable::run);
    topic.close();
  }
}

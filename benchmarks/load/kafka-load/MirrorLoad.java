import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * The client of {@code benchmarks/harness/mirror}. It writes a backlog, or watches a copy of it
 * arrive. Each key is the record's number in its partition, because MirrorMaker changes offsets.
 */
public final class MirrorLoad {
  private static final Duration POLL = Duration.ofMillis(50);
  private static final Duration WAIT_MAX = Duration.ofMinutes(15);

  private final Options options;
  private final String topic;
  private final List<TopicPartition> partitions;
  private final List<Payload> payloads;
  private final long perPartition;
  private final long deadlineNanos = System.nanoTime() + WAIT_MAX.toNanos();

  private MirrorLoad(Options options) {
    int count = options.partitions();
    Payload.Source source = Payload.source(options);
    this.options = options;
    this.topic = options.text("topic", "");
    this.partitions =
        IntStream.range(0, count).mapToObj(each -> new TopicPartition(topic, each)).toList();
    this.payloads = IntStream.range(0, count).mapToObj(each -> source.of(each, count)).toList();
    this.perPartition = options.number("records", 0) / count;
  }

  public static void main(String[] args) throws Exception {
    Options options = Options.parse(args);
    switch (options.text("step", "")) {
      case "fill" -> new MirrorLoad(options).fill();
      case "watch" -> new MirrorLoad(options).watch();
      default -> throw new IllegalArgumentException("--step must be fill or watch");
    }
  }

  private void fill() throws Exception {
    Topics.lease(options);
    AtomicReference<Exception> failure = new AtomicReference<>();
    long bytes = 0;
    try (KafkaProducer<byte[], byte[]> producer = options.producer()) {
      for (long number = 0; number < perPartition; number++) {
        for (int partition = 0; partition < partitions.size(); partition++) {
          byte[] value = payloads.get(partition).next();
          bytes += Long.BYTES + value.length;
          producer.send(
              new ProducerRecord<>(topic, partition, key(number), value),
              (metadata, e) -> failure.compareAndSet(null, e));
        }
      }
    }
    if (failure.get() != null) {
      throw failure.get();
    }
    report("bytes", bytes);
  }

  /** Empties the target, and prints a line at each stage. The check waits for the end of input. */
  private void watch() throws Exception {
    try (Admin admin = options.admin();
        KafkaConsumer<byte[], byte[]> consumer = committedReader()) {
      Set<String> earlier = admin.listTopics().names().get();
      admin.deleteTopics(earlier).all().get();
      while (!consumer.listTopics().isEmpty()) {
        pause();
      }
      report("deleted_topics", earlier.size());
      report("first_offsets", awaitFirstRecords(consumer));
      awaitLastRecords(consumer);
      report("records", perPartition * partitions.size());
    }
    System.in.readAllBytes();
    report("fetched_bytes", verify());
  }

  private long awaitFirstRecords(KafkaConsumer<byte[], byte[]> consumer) throws Exception {
    while (consumer.partitionsFor(topic).size() < partitions.size()) {
      pause();
    }
    long offsets = 0;
    while (offsets == 0) {
      pause();
      offsets = consumer.endOffsets(partitions).values().stream().mapToLong(end -> end).sum();
    }
    return offsets;
  }

  /** Reads only the tails, so that it takes little CPU from the copier. */
  private void awaitLastRecords(KafkaConsumer<byte[], byte[]> consumer) throws Exception {
    Set<TopicPartition> incomplete = new HashSet<>(partitions);
    while (consumer.endOffsets(partitions).values().stream().anyMatch(end -> end < perPartition)) {
      pause();
    }
    consumer.assign(partitions);
    partitions.forEach(each -> consumer.seek(each, perPartition - 1));
    while (!incomplete.isEmpty()) {
      requireTimeLeft();
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
        if (Arrays.equals(record.key(), key(perPartition - 1))) {
          incomplete.remove(partitions.get(record.partition()));
        }
      }
    }
  }

  /** Checks that the copy has each record once and in order, and returns the bytes received. */
  private long verify() throws TimeoutException {
    long[] counts = new long[partitions.size()];
    try (KafkaConsumer<byte[], byte[]> consumer = committedReader()) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
        requireTimeLeft();
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
          int partition = record.partition();
          if (!Arrays.equals(record.key(), key(counts[partition]++))
              || !Arrays.equals(record.value(), payloads.get(partition).next())) {
            throw new IllegalStateException(
                "partition %d differs at offset %d".formatted(partition, record.offset()));
          }
        }
      }
      if (Arrays.stream(counts).anyMatch(count -> count != perPartition)) {
        throw new IllegalStateException(
            "expected %d records in each partition, found %s"
                .formatted(perPartition, Arrays.toString(counts)));
      }
      return receivedBytes(consumer);
    }
  }

  private static long receivedBytes(KafkaConsumer<?, ?> consumer) {
    return consumer.metrics().values().stream()
        .filter(each -> each.metricName().group().equals("consumer-metrics"))
        .filter(each -> each.metricName().name().equals("incoming-byte-total"))
        .mapToLong(each -> ((Number) each.metricValue()).longValue())
        .sum();
  }

  private KafkaConsumer<byte[], byte[]> committedReader() {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", options.servers());
    settings.put("isolation.level", "read_committed");
    settings.put("allow.auto.create.topics", "false");
    settings.put("fetch.max.wait.ms", "50");
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  private void pause() throws InterruptedException, TimeoutException {
    requireTimeLeft();
    TimeUnit.MILLISECONDS.sleep(POLL.toMillis());
  }

  private void requireTimeLeft() throws TimeoutException {
    if (System.nanoTime() - deadlineNanos > 0) {
      throw new TimeoutException("not finished after " + WAIT_MAX.toMinutes() + " minutes");
    }
  }

  private static byte[] key(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  private static void report(String name, long value) {
    System.out.println("{\"" + name + "\": " + value + "}");
  }
}

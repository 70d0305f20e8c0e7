import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * The client of {@code benchmarks/harness/failover}. A producer writes to all partitions in turn
 * and a group member reads them, both with the client's default settings. In {@code --directory},
 * it creates {@code running} when it starts to send, and stops when {@code stop} appears. It then
 * reads the topic again, and writes one line for each record to {@code records.csv}.
 */
public final class FailoverLoad {
  private static final int RECORD_BYTES = 100;
  private static final long NEVER = -1;
  private static final long DRAIN_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);
  private static final Duration POLL = Duration.ofMillis(100);

  /** What happened to one record. Times are those of {@link System#nanoTime}. */
  private static final class Fate {
    final long due;
    volatile long acknowledged = NEVER;
    volatile long acknowledgedOffset = NEVER;
    volatile long received = NEVER;
    long storedOffset = NEVER;
    int copies;

    Fate(long due) {
      this.due = due;
    }
  }

  private final Options options;
  private final String topic;
  private final Path directory;
  private final Map<Long, Fate> fates = new ConcurrentSkipListMap<>();
  private final CountDownLatch positioned = new CountDownLatch(1);
  private final CountDownLatch produced = new CountDownLatch(1);

  private FailoverLoad(Options options, String topic) {
    this.options = options;
    this.topic = topic;
    this.directory = Path.of(options.text("directory", "."));
  }

  public static void main(String[] args) throws Exception {
    Options options = Options.parse(args);
    FailoverLoad load = new FailoverLoad(options, Topics.lease(options).name());
    Threads.runAll(List.of(load::produce, load::consume));
    load.readStored();
    load.write();
  }

  private void produce() throws Exception {
    try (KafkaProducer<byte[], byte[]> producer = options.producer()) {
      producer.partitionsFor(topic);
      positioned.await();
      Files.createFile(directory.resolve("running"));
      long rate = options.number("rate", 60);
      Pace pace = new Pace(rate, System.nanoTime());
      for (long id = 0; id % rate != 0 || !Files.exists(directory.resolve("stop")); id++) {
        Fate fate = new Fate(pace.nextDueNanos());
        fates.put(id, fate);
        Pace.await(fate.due);
        byte[] value = ByteBuffer.allocate(RECORD_BYTES).putLong(id).array();
        producer.send(
            new ProducerRecord<>(topic, (int) (id % options.partitions()), null, value),
            (result, failure) -> {
              if (failure == null) {
                fate.acknowledgedOffset = result.offset();
                fate.acknowledged = System.nanoTime();
              }
            });
      }
    }
    produced.countDown();
  }

  private void consume() {
    Map<String, Object> config = Map.of("bootstrap.servers", options.servers(), "group.id", topic);
    try (var consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (consumer.assignment().size() < options.partitions()) {
        consumer.poll(POLL);
      }
      consumer.assignment().forEach(consumer::position);
      positioned.countDown();
      while (produced.getCount() > 0) {
        receive(consumer);
      }
      long start = System.nanoTime();
      while (fates.values().stream().anyMatch(fate -> fate.received == NEVER)
          && System.nanoTime() - start < DRAIN_NANOS_MAX) {
        receive(consumer);
      }
    }
  }

  private void receive(KafkaConsumer<byte[], byte[]> consumer) {
    for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
      Fate fate = fateOf(record);
      if (fate.received == NEVER) {
        fate.received = System.nanoTime();
      }
    }
  }

  private void readStored() {
    List<TopicPartition> partitions =
        IntStream.range(0, options.partitions())
            .mapToObj(index -> new TopicPartition(topic, index))
            .toList();
    try (KafkaConsumer<byte[], byte[]> consumer = options.consumer()) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
          Fate fate = fateOf(record);
          fate.storedOffset = record.offset();
          fate.copies++;
        }
      }
    }
  }

  private Fate fateOf(ConsumerRecord<byte[], byte[]> record) {
    return fates.get(ByteBuffer.wrap(record.value()).getLong());
  }

  private void write() throws IOException {
    try (var out = new PrintWriter(Files.newBufferedWriter(directory.resolve("records.csv")))) {
      for (Fate each : fates.values()) {
        out.printf(
            "%d,%d,%d,%d,%d,%d%n",
            each.due,
            each.acknowledged,
            each.received,
            each.acknowledgedOffset,
            each.storedOffset,
            each.copies);
      }
    }
  }
}

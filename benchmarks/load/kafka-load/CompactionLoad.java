import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The client of {@code benchmarks/harness/compaction}. It fills one partition, turns compaction on, and
 * measures the time until the last superseded record is gone. A second producer measures latency
 * before and meanwhile. Prints one JSON object.
 */
public final class CompactionLoad {
  private static final TopicPartition PARTITION = new TopicPartition("compacted", 0);
  private static final long POLL_MILLIS = 200;
  private static final long WAIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(3);

  private final Options options;
  private final int records;

  /** The offsets that hold the latest record of a key. */
  private final BitSet latest = new BitSet();

  private CompactionLoad(Options options) {
    this.options = options;
    this.records = Math.toIntExact(options.number("records", 0));
  }

  public static void main(String[] args) throws Exception {
    Map<String, Object> result = new CompactionLoad(Options.parse(args)).measure();
    System.out.println(new ObjectMapper().writeValueAsString(result));
  }

  private Map<String, Object> measure() throws Exception {
    Topics.lease(with("topic", LatencyProbe.TOPIC));
    Topics.lease(
        with(
            "topic", PARTITION.topic(),
            "partitions", "1",
            "topic-config", "segment.bytes=" + (64 << 20)));
    fill();
    Map<String, Object> result = new LinkedHashMap<>();
    Tally idle = new Tally();
    Tally compacting = new Tally();
    try (KafkaConsumer<byte[], byte[]> consumer = options.consumer();
        Admin admin = options.admin();
        LatencyProbe probe = new LatencyProbe(options)) {
      consumer.assign(List.of(PARTITION));
      watch(consumer, options.nanos("warm-up", 0));
      probe.countIn(idle);
      watch(consumer, options.nanos("idle", 0));

      probe.countIn(compacting);
      Meter meter = new Meter(options.pids());
      meter.start();
      configure(admin, "cleanup.policy", "compact");
      if (!watch(consumer, WAIT_NANOS_MAX)) {
        throw new TimeoutException("the partition is not compacted after 3 minutes");
      }
      result.put("seconds", Meter.rounded((System.nanoTime() - meter.startNanos()) / 1e9));
      meter.stop();
      result.put("cpu", meter.cpu(0));
    }
    result.put("idle_ms", idle.latency());
    result.put("compacting_ms", compacting.latency());
    result.put("remaining_records", verify());
    return result;
  }

  /** The options with further pairs of a name and a value. */
  private Options with(String... pairs) {
    Map<String, List<String>> values = new LinkedHashMap<>(options.values());
    for (int i = 0; i < pairs.length; i += 2) {
      values.merge(
          pairs[i],
          List.of(pairs[i + 1]),
          (old, added) -> Stream.concat(old.stream(), added.stream()).toList());
    }
    return new Options(values);
  }

  /** Writes records with uniformly random keys, and closes their last segment. */
  private void fill() throws Exception {
    int[] lastOffsets = new int[(int) options.number("keys", 0)];
    Arrays.fill(lastOffsets, -1);
    SplittableRandom random = new SplittableRandom(1);
    AtomicReference<Exception> failure = new AtomicReference<>();
    try (KafkaProducer<byte[], byte[]> producer = with("set", "batch.size=65536").producer();
        Admin admin = options.admin()) {
      for (int offset = 0; offset < records; offset++) {
        int key = random.nextInt(lastOffsets.length);
        lastOffsets[key] = offset;
        byte[] value = new byte[(int) options.number("record-size", 100)];
        random.nextBytes(value);
        producer.send(record("key-" + key, value), (metadata, e) -> failure.compareAndSet(null, e));
      }
      producer.flush();
      if (failure.get() != null) {
        throw failure.get();
      }
      configure(admin, "segment.ms", "1000");
      TimeUnit.SECONDS.sleep(3);
      long last = producer.send(record("end", new byte[0])).get().offset();
      if (last != records) {
        throw new IllegalStateException("expected the end offset " + records + ", was " + last);
      }
    }
    Arrays.stream(lastOffsets).filter(offset -> offset >= 0).forEach(latest::set);
  }

  private static ProducerRecord<byte[], byte[]> record(String key, byte[] value) {
    return new ProducerRecord<>(PARTITION.topic(), 0, key.getBytes(UTF_8), value);
  }

  private static void configure(Admin admin, String name, String value) throws Exception {
    AlterConfigOp set = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, PARTITION.topic());
    admin.incrementalAlterConfigs(Map.of(topic, List.of(set))).all().get();
  }

  /**
   * Polls for the last superseded record, and returns true once it is gone. It polls while idle
   * too, so that both latencies include that cost.
   */
  private boolean watch(KafkaConsumer<byte[], byte[]> consumer, long nanos) throws Exception {
    long superseded = latest.previousClearBit(records - 1);
    long startNanos = System.nanoTime();
    while (System.nanoTime() - startNanos < nanos) {
      consumer.seek(PARTITION, superseded);
      var found = consumer.poll(Duration.ofSeconds(1)).iterator();
      if (found.hasNext() && found.next().offset() > superseded) {
        return true;
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    return false;
  }

  /** Checks that exactly the latest records remain, and returns their number. */
  private int verify() throws TimeoutException {
    BitSet found = new BitSet();
    long startNanos = System.nanoTime();
    try (KafkaConsumer<byte[], byte[]> consumer = options.consumer()) {
      consumer.assign(List.of(PARTITION));
      consumer.seek(PARTITION, 0);
      while (consumer.position(PARTITION) <= records) {
        if (System.nanoTime() - startNanos > WAIT_NANOS_MAX) {
          throw new TimeoutException("the partition is not read after 3 minutes");
        }
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
          found.set((int) record.offset());
        }
      }
    }
    found.clear(records);
    if (!found.equals(latest)) {
      throw new IllegalStateException(
          "expected the %d latest records, found %d records"
              .formatted(latest.cardinality(), found.cardinality()));
    }
    return found.cardinality();
  }
}

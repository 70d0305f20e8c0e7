import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The client of {@code benchmarks/harness/transactions}. One producer commits transactions with
 * records of 1 KiB. It adjusts their number, at least one, so that a transaction and its commit take
 * {@code --commit-millis}. Prints one JSON object.
 */
public final class TransactionLoad {
  private static final int RECORD_BYTES = 1 << 10;

  private final KafkaProducer<byte[], byte[]> producer;
  private final String topic;
  private final long periodNanos;
  private final byte[] value = new byte[RECORD_BYTES];
  private double recordsPerTransaction = 1;

  private TransactionLoad(KafkaProducer<byte[], byte[]> producer, String topic, long periodNanos) {
    this.producer = producer;
    this.topic = topic;
    this.periodNanos = periodNanos;
    new SplittableRandom(1).nextBytes(value);
  }

  public static void main(String[] args) throws Exception {
    Options options = Options.parse(args);
    Properties config = new Properties();
    config.put("bootstrap.servers", options.servers());
    config.put("transactional.id", "load");
    config.putAll(options.pairs("set"));
    long periodNanos = TimeUnit.MILLISECONDS.toNanos(options.number("commit-millis", 0));
    try (Topics.Lease topic = Topics.lease(options);
        KafkaProducer<byte[], byte[]> producer =
            new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
      producer.initTransactions();
      TransactionLoad load = new TransactionLoad(producer, topic.name(), periodNanos);
      load.run(options.nanos("warm-up", 0));
      Map<String, Object> result = load.run(options.nanos("duration", 0));
      System.out.println(new ObjectMapper().writeValueAsString(result));
    }
  }

  /** Counts only committed records: a commit throws if any of its records failed. */
  private Map<String, Object> run(long nanos) {
    long start = System.nanoTime();
    long commits = 0;
    long records = 0;
    do {
      records += transaction();
      commits++;
    } while (System.nanoTime() - start < nanos);
    double seconds = (System.nanoTime() - start) / 1e9;
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("commits_per_s", Meter.rounded(commits / seconds));
    result.put("mib_per_s", Meter.rounded(records * RECORD_BYTES / seconds / (1 << 20)));
    return result;
  }

  private long transaction() {
    long start = System.nanoTime();
    long records = Math.round(recordsPerTransaction);
    producer.beginTransaction();
    for (long i = 0; i < records; i++) {
      producer.send(new ProducerRecord<>(topic, value));
    }
    // Otherwise the client can send EndTxn first; see docs/protocols/kafka-transactions.md.
    producer.flush();
    producer.commitTransaction();
    // The root damps the effect of one slow commit.
    double factor = Math.sqrt((double) periodNanos / (System.nanoTime() - start));
    recordsPerTransaction = Math.max(1, recordsPerTransaction * factor);
    return records;
  }
}

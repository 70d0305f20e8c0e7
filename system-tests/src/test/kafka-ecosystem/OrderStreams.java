import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.processor.StateRestoreListener;

/**
 * The application of KafkaStreamsTest. It counts the orders of each customer, in total and per
 * window, and joins each order with its payment. Arguments: the servers and a state directory.
 */
final class OrderStreams implements StateRestoreListener {
  private static final Duration WINDOW = Duration.ofSeconds(10);
  private static final Duration GRACE = Duration.ofHours(1);

  public static void main(String[] args) {
    Properties config = new Properties();
    config.put("bootstrap.servers", args[0]);
    config.put("state.dir", args[1]);
    config.put("application.id", "shop");
    config.put("processing.guarantee", "exactly_once_v2");
    config.put("default.key.serde", Serdes.StringSerde.class);
    config.put("default.value.serde", Serdes.StringSerde.class);
    // Without a cache, every change of a count is written.
    config.put("statestore.cache.max.bytes", 0);
    config.put("session.timeout.ms", 6_000);
    config.put("heartbeat.interval.ms", 1_000);
    // The changelogs are compacted while the test runs.
    config.put("topic.segment.ms", 2_000);
    config.put("topic.min.cleanable.dirty.ratio", 0.01);

    KafkaStreams streams = new KafkaStreams(topology(), config);
    streams.setGlobalStateRestoreListener(new OrderStreams());
    streams.setStateListener(
        (state, previous) -> {
          System.out.println("state " + state);
          if (state == KafkaStreams.State.PENDING_ERROR) {
            Runtime.getRuntime().halt(1);
          }
        });
    streams.start();
  }

  private static Topology topology() {
    StreamsBuilder builder = new StreamsBuilder();
    KStream<String, String> orders = builder.stream("orders");
    KStream<String, String> payments = builder.stream("payments");

    KGroupedStream<String, String> byCustomer = orders.groupBy((order, customer) -> customer);
    byCustomer
        .count(Materialized.as("totals"))
        .toStream()
        .mapValues(count -> count.toString())
        .to("totals");
    byCustomer
        .windowedBy(TimeWindows.ofSizeAndGrace(WINDOW, GRACE))
        .count(Materialized.as("windows"))
        .toStream()
        .map((key, count) -> KeyValue.pair(key.key() + "@" + key.window().start(), "" + count))
        .to("windows");
    orders
        .join(
            payments,
            (customer, amount) -> customer + " paid " + amount,
            JoinWindows.ofTimeDifferenceAndGrace(Duration.ofMinutes(1), GRACE))
        .to("paid");
    return builder.build();
  }

  @Override
  public void onRestoreStart(TopicPartition partition, String store, long start, long end) {}

  @Override
  public void onBatchRestored(TopicPartition partition, String store, long end, long records) {}

  @Override
  public void onRestoreEnd(TopicPartition partition, String store, long records) {
    if (records > 0) {
      System.out.println("restored " + store + ": " + records + " records");
    }
  }
}

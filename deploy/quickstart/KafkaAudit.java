import java.io.BufferedOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Reads orders with Apache Kafka's consumer, as the group `audit`. Nothing here is specific to Funes.
///
/// Usage: `java KafkaAudit.java BOOTSTRAP_SERVERS COUNT`, with kafka-clients and its dependencies on
/// the class path. Prints each record's partition, offset, timestamp, key and value, separated by tabs.
void main(String[] args) {
  Map<String, Object> config =
      Map.of("bootstrap.servers", args[0], "group.id", "audit", "auto.offset.reset", "earliest");
  int remaining = Integer.parseInt(args[1]);

  try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
      var out = new PrintStream(new BufferedOutputStream(System.out), false, StandardCharsets.UTF_8)) {
    consumer.subscribe(List.of("orders"));
    while (remaining > 0) {
      for (var order : consumer.poll(Duration.ofSeconds(1))) {
        out.printf(
            "%s\t%s\t%s\t%s\t%s\n",
            order.partition(), order.offset(), order.timestamp(), order.key(), order.value());
        remaining--;
      }
    }
    consumer.commitSync();
  }
}

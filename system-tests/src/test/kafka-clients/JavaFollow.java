import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Follows a topic for KafkaClientsTest with kafka-clients 2.8 or newer. */
final class JavaFollow {
  public static void main(String[] args) {
    var partition = new TopicPartition(args[1], 0);
    Map<String, Object> config =
        Map.of("bootstrap.servers", args[0], "isolation.level", "read_committed");
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      while (true) {
        for (var record : consumer.poll(Duration.ofMillis(100))) {
          System.out.println(record.offset() + " " + record.key());
        }
        System.out.println("position " + consumer.position(partition));
      }
    }
  }
}

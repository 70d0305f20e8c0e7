import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The round trip of KafkaClientsTest with kafka-clients 2.8 or newer. */
record JavaRoundTrip(String servers, String name) {
  private static final int RECORDS_PER_ROUND = 50;

  public static void main(String[] args) throws Exception {
    new JavaRoundTrip(args[0], args[1]).run();
  }

  private void run() throws Exception {
    try (Admin admin = Admin.create(config(Map.of()))) {
      admin.createTopics(List.of(new NewTopic(name, 3, (short) 3))).all().get();
    }
    produce(0, "snappy");
    consume();
    produce(RECORDS_PER_ROUND, "lz4");
    consume();
  }

  private void produce(int first, String codec) throws Exception {
    var config = config(Map.of("compression.type", codec, "enable.idempotence", "true"));
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      List<Future<?>> results = new ArrayList<>();
      for (int i = first; i < first + RECORDS_PER_ROUND; i++) {
        results.add(producer.send(new ProducerRecord<>(name, "key-" + i, "value-" + i)));
      }
      for (var result : results) {
        result.get();
      }
    }
  }

  private void consume() {
    var config = config(Map.of("group.id", name, "auto.offset.reset", "earliest"));
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(name));
      for (int count = 0; count < RECORDS_PER_ROUND; ) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          System.out.printf(
              "%d %d %s %s%n", record.partition(), record.offset(), record.key(), record.value());
          count++;
        }
      }
      consumer.commitSync();
    }
  }

  private Map<String, Object> config(Map<String, String> settings) {
    Map<String, Object> config = new HashMap<>(settings);
    config.put("bootstrap.servers", servers);
    return config;
  }
}

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Rejects one record in a share group, and prints it from the group's dead-letter topic, which it
 * reads with the consumer protocol. For KafkaClientsTest, with kafka-clients 4.2 or newer.
 */
record JavaShareGroup(String servers, String name) {
  public static void main(String[] args) throws Exception {
    JavaShareGroup group = new JavaShareGroup(args[0], args[1]);
    group.configure();
    group.reject();
    group.printDeadLetter();
  }

  private void configure() throws Exception {
    var changes =
        List.of(
            set("share.auto.offset.reset", "earliest"),
            set("errors.deadletterqueue.topic.name", "dlq." + name),
            set("errors.deadletterqueue.copy.record.enable", "true"));
    try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", servers))) {
      var group = new ConfigResource(ConfigResource.Type.GROUP, name);
      admin.incrementalAlterConfigs(Map.of(group, changes)).all().get();
    }
  }

  private static AlterConfigOp set(String key, String value) {
    return new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
  }

  private void reject() {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers", servers,
            "group.id", name,
            "share.acknowledgement.mode", "explicit");
    try (var consumer =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(name));
      for (int count = 0; count == 0; ) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          consumer.acknowledge(record, AcknowledgeType.REJECT);
          count++;
        }
      }
      consumer.commitSync();
    }
  }

  private void printDeadLetter() {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers", servers,
            "group.id", "dlq." + name,
            "group.protocol", "consumer",
            "auto.offset.reset", "earliest");
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("dlq." + name));
      for (int count = 0; count == 0; ) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          System.out.println(record.value());
          count++;
        }
      }
      consumer.commitSync();
    }
  }
}

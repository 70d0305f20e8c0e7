package dev.funes.ecosystem;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka clients of one cluster, with text keys. Consumers read committed records. */
record KafkaAccess(String servers) {
  Admin admin() {
    return Admin.create(config(Map.of()));
  }

  KafkaProducer<String, String> producer(Map<String, Object> settings) {
    return producer(settings, new StringSerializer());
  }

  <V> KafkaProducer<String, V> producer(Map<String, Object> settings, Serializer<V> values) {
    return new KafkaProducer<>(config(settings), new StringSerializer(), values);
  }

  KafkaConsumer<String, String> consumer(Map<String, Object> settings) {
    return consumer(settings, new StringDeserializer());
  }

  <V> KafkaConsumer<String, V> consumer(Map<String, Object> settings, Deserializer<V> values) {
    Map<String, Object> config = config(settings);
    config.put("isolation.level", "read_committed");
    config.put("allow.auto.create.topics", false);
    return new KafkaConsumer<>(config, new StringDeserializer(), values);
  }

  void create(String topic, int partitions, Map<String, String> configs)
      throws ExecutionException, InterruptedException {
    try (Admin admin = admin()) {
      admin
          .createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(configs)))
          .all()
          .get();
    }
  }

  void configure(ConfigResource.Type type, String name, String key, String value)
      throws ExecutionException, InterruptedException {
    try (Admin admin = admin()) {
      var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
      admin
          .incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
          .all()
          .get();
    }
  }

  /** Reads a topic up to its stable offsets; a topic that does not exist is empty. */
  List<ConsumerRecord<String, String>> read(String topic) {
    try (KafkaConsumer<String, String> consumer =
        consumer(Map.of("fetch.max.wait.ms", 50, "auto.offset.reset", "earliest"))) {
      List<TopicPartition> partitions =
          consumer.partitionsFor(topic).stream()
              .map(each -> new TopicPartition(topic, each.partition()))
              .toList();
      List<ConsumerRecord<String, String>> records = new ArrayList<>();
      if (partitions.isEmpty()) {
        return records;
      }
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
        consumer.poll(Duration.ofMillis(100)).forEach(records::add);
      }
      return records;
    }
  }

  List<String> values(String topic) {
    return read(topic).stream().map(ConsumerRecord::value).toList();
  }

  private Map<String, Object> config(Map<String, Object> settings) {
    Map<String, Object> config = new HashMap<>(settings);
    config.put("bootstrap.servers", servers);
    return config;
  }
}

package dev.funes.sharegroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionFactory;

/** Kafka's clients for a topic and a share group of the same name. */
final class ShareClients implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  final Map<String, Object> config;
  final Admin admin;
  private final String name;
  private final List<KafkaShareConsumer<String, String>> consumers = new ArrayList<>();

  ShareClients(Map<String, Object> config, String name, int partitions) throws Exception {
    this.config = config;
    this.name = name;
    this.admin = Admin.create(config);
    createTopic(name, partitions, Map.of());
    configure("share.auto.offset.reset", "earliest");
  }

  static ConditionFactory eventually() {
    return await().atMost(PATIENCE).pollInSameThread().pollInterval(Duration.ofMillis(10));
  }

  static void configure(Admin admin, ConfigResource resource, String key, String value)
      throws Exception {
    var set = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    admin.incrementalAlterConfigs(Map.of(resource, List.of(set))).all().get();
  }

  /** Acknowledges this many deliveries with the action, and commits. */
  static void settle(
      KafkaShareConsumer<String, String> consumer,
      int count,
      Consumer<ConsumerRecord<String, String>> action) {
    AtomicInteger seen = new AtomicInteger();
    eventually()
        .until(() -> {
          consumer.poll(Duration.ofMillis(50)).forEach(action.andThen(_ -> seen.incrementAndGet()));
          return seen.get() >= count;
        });
    assertThat(consumer.commitSync().values()).allSatisfy(error -> assertThat(error).isEmpty());
  }

  ConfigResource resource() {
    return new ConfigResource(ConfigResource.Type.GROUP, name);
  }

  /** Sets a config of the group, and waits until the broker reports it. */
  void configure(String key, String value) throws Exception {
    configure(admin, resource(), key, value);
    eventually()
        .until(
            () -> admin.describeConfigs(List.of(resource())).all().get().get(resource()).get(key),
            entry -> value.equals(entry.value()));
  }

  void createTopic(String topic, int partitions, Map<String, String> configs) {
    var creation = List.of(new NewTopic(topic, partitions, (short) 1).configs(configs));
    var end = Map.of(new TopicPartition(topic, 0), OffsetSpec.latest());
    // Retries while a new cluster raises its feature level, or a deletion is in progress.
    ConditionFactory retrying = eventually().ignoreException(ExecutionException.class);
    retrying.untilAsserted(() -> admin.createTopics(creation).all().get());
    retrying.untilAsserted(() -> admin.listOffsets(end).all().get());
  }

  int leader(String topic, int partition) {
    return eventually()
        .ignoreException(ExecutionException.class)
        .until(
            () ->
                admin
                    .describeTopics(List.of(topic))
                    .allTopicNames()
                    .get()
                    .get(topic)
                    .partitions()
                    .get(partition)
                    .leader(),
            node -> node != null && !node.isEmpty())
        .id();
  }

  void trim(long offset) throws Exception {
    var trim = Map.of(new TopicPartition(name, 0), RecordsToDelete.beforeOffset(offset));
    admin.deleteRecords(trim).all().get();
  }

  /** Adds a member that acknowledges explicitly. */
  KafkaShareConsumer<String, String> join(Map<String, Object> client) {
    Map<String, Object> all = new HashMap<>(client);
    all.put("group.id", name);
    all.put("share.acknowledgement.mode", "explicit");
    all.put("fetch.max.wait.ms", 50);
    var consumer =
        new KafkaShareConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    consumers.add(consumer);
    consumer.subscribe(List.of(name));
    return consumer;
  }

  KafkaShareConsumer<String, String> join() {
    return join(config);
  }

  void send(List<ProducerRecord<String, String>> records) {
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      assertThat(records.stream().map(producer::send).toList())
          .allSatisfy(each -> assertThat(each).succeedsWithin(PATIENCE));
    }
  }

  /** Appends to the first partition, with each value as its own key. */
  void produce(String... values) {
    send(Stream.of(values).map(value -> new ProducerRecord<>(name, 0, value, value)).toList());
  }

  @Override
  public void close() {
    consumers.forEach(KafkaShareConsumer::close);
    admin.close();
  }
}

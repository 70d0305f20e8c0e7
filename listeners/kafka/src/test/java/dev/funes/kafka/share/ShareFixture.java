package dev.funes.kafka.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.ClientConfig;
import dev.funes.client.QueueFigures;
import dev.funes.kafka.KafkaSocket;
import dev.funes.kafka.TestBroker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionFactory;

/** A topic and a share group of the same name, with real clients. */
final class ShareFixture implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofMinutes(1);
  static final Map<String, Object> EXPLICIT = Map.of("share.acknowledgement.mode", "explicit");

  final String name;
  final Admin admin;
  private final TestBroker broker;
  private final List<KafkaShareConsumer<String, String>> consumers = new ArrayList<>();

  ShareFixture(TestBroker broker, NewTopic topic) throws Exception {
    this.broker = broker;
    this.name = topic.name();
    this.admin = Admin.create(config(Map.of()));
    admin.createTopics(List.of(topic)).all().get();
    configure(name, "share.auto.offset.reset", "earliest");
  }

  ShareFixture(TestBroker broker, String name, int partitions) throws Exception {
    this(broker, new NewTopic(name, partitions, (short) 1));
  }

  static ConditionFactory eventually() {
    return await().atMost(PATIENCE).pollInSameThread().pollInterval(Duration.ofMillis(5));
  }

  static void configure(Admin admin, String group, String key, String value) throws Exception {
    var set = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    admin.incrementalAlterConfigs(Map.of(resource(group), List.of(set))).all().get();
  }

  static ConfigResource resource(String group) {
    return new ConfigResource(ConfigResource.Type.GROUP, group);
  }

  /** Polls until this many records have arrived, each of which the action sees first. */
  static List<ConsumerRecord<String, String>> read(
      KafkaShareConsumer<String, String> consumer,
      int count,
      Consumer<ConsumerRecord<String, String>> action) {
    List<ConsumerRecord<String, String>> all = new ArrayList<>();
    eventually()
        .until(() -> {
          consumer.poll(Duration.ofMillis(50)).forEach(action.andThen(all::add));
          return all.size() >= count;
        });
    return all;
  }

  static List<String> readValues(KafkaShareConsumer<String, String> consumer, int count) {
    return read(consumer, count, _ -> {}).stream().map(ConsumerRecord::value).toList();
  }

  static void commit(KafkaShareConsumer<String, String> consumer) {
    assertThat(consumer.commitSync().values()).allSatisfy(error -> assertThat(error).isEmpty());
  }

  void configure(String group, String key, String value) throws Exception {
    configure(admin, group, key, value);
  }

  dev.funes.client.Admin funes() {
    return broker.funes();
  }

  ClientConfig nativeConfig() {
    return ClientConfig.builder().servers(broker.cluster().addresses()).build();
  }

  Map<String, Object> config(Map<String, Object> settings) {
    Map<String, Object> config = new HashMap<>(settings);
    config.put("bootstrap.servers", broker.address());
    config.put("retry.backoff.ms", 10);
    return config;
  }

  KafkaShareConsumer<String, String> join(Map<String, Object> settings, String... moreTopics) {
    Map<String, Object> config = config(settings);
    config.putIfAbsent("group.id", name);
    config.putIfAbsent("fetch.max.wait.ms", 50);
    var consumer =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    consumers.add(consumer);
    consumer.subscribe(Stream.concat(Stream.of(name), Stream.of(moreTopics)).toList());
    return consumer;
  }

  KafkaProducer<String, String> producer(Map<String, Object> settings) {
    return new KafkaProducer<>(config(settings), new StringSerializer(), new StringSerializer());
  }

  /** Appends one batch to each partition, so that a waiting consumer gets its records together. */
  void send(List<ProducerRecord<String, String>> records) {
    try (var producer = producer(Map.of("linger.ms", 60_000))) {
      var sent = records.stream().map(producer::send).toList();
      producer.flush();
      assertThat(sent).allSatisfy(each -> assertThat(each).succeedsWithin(PATIENCE));
    }
  }

  /** Appends to the first partition. */
  void produce(String... values) {
    send(Stream.of(values).map(value -> new ProducerRecord<>(name, 0, value, value)).toList());
  }

  /** Waits until the first partition no longer has a record at this offset. */
  void awaitCompactionOf(long offset) throws IOException {
    try (KafkaSocket socket = new KafkaSocket(broker.address())) {
      var topics =
          List.of(
              new FetchTopic()
                  .setTopic(name)
                  .setPartitions(List.of(new FetchPartition().setPartitionMaxBytes(1 << 20))));
      eventually()
          .until(() -> {
            var fetched =
                socket.call(new FetchRequestData().setTopics(topics), 12, new FetchResponseData());
            var log =
                FetchResponse.recordsOrFail(fetched.responses().getFirst().partitions().getFirst());
            return log.sizeInBytes() > 0
                && StreamSupport.stream(log.records().spliterator(), false)
                    .noneMatch(record -> record.offset() == offset);
          });
    }
  }

  QueueFigures figures() {
    return funes().queues().describe(name).summary().figures();
  }

  @Override
  public void close() {
    // A consumer that had a session on a killed node waits until the timeout.
    consumers.forEach(consumer -> consumer.close(Duration.ofMillis(300)));
    admin.close();
  }
}

package dev.funes.sharedload;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A temporary topic, and the only member of a consumer group that reads it. Not thread-safe. */
final class Topic implements AutoCloseable {
  static final Duration POLL = Duration.ofMillis(100);

  /** The harness waits until topics with this prefix have left the disk. */
  final String name = "perf-" + UUID.randomUUID();

  final KafkaConsumer<byte[], byte[]> consumer;
  private final Map<String, Object> connection;
  private final Admin admin;

  /** Returns when the leader of every partition has responded to the consumer. */
  Topic(Load load) throws Exception {
    connection = connectionOf(load);
    short replicas = (short) load.nodePids().size();
    admin = Admin.create(connection);
    Map<String, String> configs =
        new HashMap<>(Map.of("min.insync.replicas", Integer.toString(replicas / 2 + 1)));
    if (load.flush()) {
      configs.put("flush.messages", "1");
    }
    admin
        .createTopics(List.of(new NewTopic(name, load.partitions(), replicas).configs(configs)))
        .all()
        .get();

    consumer =
        newConsumer(
            Map.of(
                "group.id",
                name,
                "auto.offset.reset",
                "earliest",
                "auto.commit.interval.ms",
                1_000,
                "allow.auto.create.topics",
                false));
    consumer.subscribe(List.of(name));
    while (consumer.assignment().size() < load.partitions()) {
      consumer.poll(POLL);
    }
    consumer.assignment().forEach(consumer::position);
  }

  private static Map<String, Object> connectionOf(Load load) throws IOException {
    Map<String, Object> settings = new HashMap<>(load.clientSettings());
    if (load.tls() != null) {
      Properties tls = new Properties();
      tls.load(new StringReader(Files.readString(Path.of(load.tls()))));
      tls.forEach((name, value) -> settings.put(name.toString(), value));
    }
    settings.put("bootstrap.servers", load.servers());
    return settings;
  }

  /**
   * Returns a producer that knows the topic's leaders.
   *
   * @param batchBytes 0 for the client's default
   */
  KafkaProducer<byte[], byte[]> newProducer(int batchBytes, String compression) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("compression.type", compression);
    if (batchBytes > 0) {
      settings.put("batch.size", batchBytes);
    }
    return newProducer(settings);
  }

  KafkaProducer<byte[], byte[]> newProducer(Map<String, ?> settings) {
    var producer =
        new KafkaProducer<>(
            withConnection(settings), new ByteArraySerializer(), new ByteArraySerializer());
    producer.partitionsFor(name);
    return producer;
  }

  KafkaConsumer<byte[], byte[]> newConsumer(Map<String, ?> settings) {
    return new KafkaConsumer<>(
        withConnection(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /** Returns a new member of the topic's one share group. */
  KafkaShareConsumer<byte[], byte[]> newShareConsumer() throws Exception {
    String group = name + "-share";
    // Otherwise, a partition that the group first reads after the backlog would skip it.
    var earliest = new ConfigEntry("share.auto.offset.reset", "earliest");
    admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.GROUP, group),
                List.of(new AlterConfigOp(earliest, AlterConfigOp.OpType.SET))))
        .all()
        .get();
    var member =
        new KafkaShareConsumer<>(
            withConnection(Map.of("group.id", group)),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer());
    member.subscribe(List.of(name));
    return member;
  }

  private Map<String, Object> withConnection(Map<String, ?> settings) {
    Map<String, Object> all = new HashMap<>(connection);
    all.putAll(settings);
    return all;
  }

  @Override
  public void close() {
    try (admin) {
      consumer.close();
      admin.deleteTopics(List.of(name)).all().toCompletionStage().toCompletableFuture().join();
    }
  }
}

package dev.funes.kafka;

import static dev.funes.kafka.log.LogFixture.eventually;

import dev.funes.server.testing.FunesCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * One node, or the single Kafka broker named by {@code -Dkafka.peer=HOST:PORT}. Tests that use it
 * speak only Kafka's protocol, so both must pass them.
 */
public final class TestBroker implements BeforeAllCallback, AfterAllCallback {
  private static final String PEER = System.getProperty("kafka.peer");

  private final FunesCluster cluster =
      FunesCluster.ofNodes(1).withInitialRebalanceDelayMillis(0).withListener("kafka");
  private Admin admin;

  /** A topic that is ready for requests. */
  public record Topic(String name, Uuid id) {}

  public static boolean isFunes() {
    return PEER == null;
  }

  /** Returns a name that no earlier run has used. */
  public static String newName() {
    return "t-" + UUID.randomUUID();
  }

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    if (isFunes()) {
      cluster.beforeAll(context);
    }
    admin = Admin.create(settings(Map.of()));
  }

  @Override
  public void afterAll(ExtensionContext context) throws Exception {
    admin.close();
    if (isFunes()) {
      cluster.afterAll(context);
    }
  }

  public String address() {
    return isFunes() ? cluster.addresses("kafka") : PEER;
  }

  public Admin admin() {
    return admin;
  }

  public KafkaSocket socket() {
    return new KafkaSocket(address());
  }

  public KafkaProducer<String, String> producer(Map<String, Object> settings) {
    return new KafkaProducer<>(settings(settings), new StringSerializer(), new StringSerializer());
  }

  public KafkaConsumer<String, String> consumer(Map<String, Object> settings) {
    return new KafkaConsumer<>(
        settings(settings), new StringDeserializer(), new StringDeserializer());
  }

  public Topic topic(int partitions, Map<String, String> configs) {
    return topic(newName(), partitions, configs);
  }

  public Topic topic(String name, int partitions, Map<String, String> configs) {
    NewTopic topic = new NewTopic(name, partitions, (short) 1).configs(configs);
    // Retries while a new cluster raises its feature level, or a deletion is in progress.
    Uuid id =
        eventually()
            .ignoreException(ExecutionException.class)
            .until(() -> admin.createTopics(List.of(topic)).topicId(name).get(), _ -> true);
    Map<TopicPartition, OffsetSpec> all = new HashMap<>();
    for (int i = 0; i < partitions; i++) {
      all.put(new TopicPartition(name, i), OffsetSpec.latest());
    }
    eventually()
        .ignoreException(ExecutionException.class)
        .until(() -> admin.listOffsets(all).all().get().size() == partitions);
    return new Topic(name, id);
  }

  private Map<String, Object> settings(Map<String, Object> own) {
    Map<String, Object> all = new HashMap<>(own);
    all.put("bootstrap.servers", address());
    return all;
  }
}

package dev.funes.kafka;

import static dev.funes.kafka.log.LogFixture.eventually;

import dev.funes.client.ClientConfig;
import dev.funes.server.testing.FunesCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * One node, or the single Kafka broker named by {@code -Dkafka.peer=HOST:PORT}. Both must pass the
 * tests that use it. Against Kafka, a test is skipped from where it needs Funes itself.
 */
public final class TestBroker implements BeforeAllCallback, AfterAllCallback {
  private static final String PEER = System.getProperty("kafka.peer");

  private final FunesCluster cluster;
  private dev.funes.client.Admin funes;
  private Admin admin;

  /** A topic that is ready for requests. */
  public record Topic(String name, Uuid id) {}

  public TestBroker() {
    this(FunesCluster.ofNodes(1).withInitialRebalanceDelayMillis(0).withListener("kafka"));
  }

  public TestBroker(FunesCluster cluster) {
    this.cluster = cluster;
  }

  /** Against Kafka, skips the rest of the test. */
  public static void onlyFunes(String because) {
    Assumptions.assumeTrue(isFunes(), because);
  }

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
    if (!isFunes()) {
      // Kafka creates the topics of its coordinators on first use.
      admin.listConsumerGroupOffsets(newName()).all().get();
      admin.fenceProducers(List.of(newName())).all().get();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws Exception {
    admin.close();
    if (funes != null) {
      funes.close();
    }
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

  public FunesCluster cluster() {
    onlyFunes("it uses a node or the native API");
    return cluster;
  }

  /** The native admin client. The caller must not close it. */
  public dev.funes.client.Admin funes() {
    if (funes == null) {
      funes =
          dev.funes.client.Admin.open(
              ClientConfig.builder().servers(cluster().addresses()).build());
    }
    return funes;
  }

  public void deleteTopic(String name) {
    admin.deleteTopics(List.of(name)).all().toCompletionStage().toCompletableFuture().join();
    eventually().until(() -> !admin.listTopics().names().get().contains(name));
  }

  /** Moves the log start offset of the first partition. */
  public void trim(String topic, long offset) {
    admin
        .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)))
        .all()
        .toCompletionStage()
        .toCompletableFuture()
        .join();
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
    // Retries while a deletion is in progress.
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

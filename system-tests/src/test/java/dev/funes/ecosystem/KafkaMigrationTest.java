package dev.funes.ecosystem;

import static dev.funes.ecosystem.OrderLoad.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.chaos.fault.RealNodes;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.RegistryMode;
import dev.funes.client.Schema;
import dev.funes.client.SchemaType;
import dev.funes.compatibility.Distribution;
import dev.funes.ecosystem.OrderLoad.Order;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.SchemaBuilder;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applications move from Kafka with {@code funes mirror}, while copiers and a node are killed. A
 * separate Funes node is the source's schema registry.
 */
@Tag("slow")
@Tag("ecosystem")
@Timeout(600)
final class KafkaMigrationTest {
  private static final long HIGH_OFFSET = (1L << 32) + 12_345;
  private static final int FIRST_SCHEMA = 41;
  private static final int SECOND_SCHEMA = 57;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path directory;

  @AutoClose private KafkaBroker kafka;
  @AutoClose private RealNodes registry;
  @AutoClose private RealNodes nodes;
  @AutoClose private Distribution funes;

  private final List<OrderReader> readers =
      List.of(OrderReader.inGroup("billing"), OrderReader.withOwnOffsets());
  private KafkaAccess source;
  private KafkaAccess target;

  @BeforeEach
  void start() throws Exception {
    kafka = new KafkaBroker(directory);
    registry =
        RealNodes.withListeners(1, Files.createDirectory(directory.resolve("registry")), "http");
    registry.startAll();
    nodes =
        RealNodes.withListeners(
            3, Files.createDirectory(directory.resolve("target")), "kafka", "http");
    nodes.startAll();
    source = kafka.access();
    target = new KafkaAccess(nodes.kafkaServers());
    funes = new Distribution(directory);
    funes.setEnvironment("FUNES_SERVER", nodes.servers());
    grantReading();
    kafka.prepareLog(TOPIC, 0, HIGH_OFFSET);
    source.create(TOPIC, OrderLoad.PARTITIONS, Map.of());
    register(1, FIRST_SCHEMA, orderFields());
  }

  @Test
  void consumersSwitchOverAndSeeEachCommittedRecordOnce() throws Exception {
    List<Order> written = new ArrayList<>(copyUnderLoadAndFaults());
    assertThat(written.getFirst().offset()).isEqualTo(HIGH_OFFSET);
    assertThat(written.getLast().value()).contains("EUR");
    readers.forEach(reader -> assertThat(reader.seen().size()).isBetween(1, written.size() - 1));

    assertThat(funes.run(mirror("verify")))
        .filteredOn(line -> line.startsWith(TOPIC))
        .hasSize(OrderLoad.PARTITIONS)
        .allMatch(line ->
            line.matches(".* %d +0 +same".formatted(written.size() / OrderLoad.PARTITIONS)));
    assertThat(funes.run(mirror("promote") + " --from-registry " + url(registry)))
        .containsExactly("promoted topic " + TOPIC);
    assertNoWriteWasAttempted();
    kafka.close();
    registry.close();

    // Before any new record, so that the consumers must get past the gap at the end.
    readers.forEach(reader -> reader.catchUp(target, url(nodes)));
    try (OrderLoad load = new OrderLoad(target, url(nodes), FIRST_SCHEMA)) {
      written.addAll(load.finish());
    }
    for (OrderReader reader : readers) {
      reader.catchUp(target, url(nodes));
      assertThat(byPartition(reader.seen())).isEqualTo(byPartition(written));
    }
  }

  /** Returns the committed records. One copier keeps running. */
  private List<Order> copyUnderLoadAndFaults() throws Exception {
    try (OrderLoad load = new OrderLoad(source, url(registry), FIRST_SCHEMA)) {
      Process first = startCopier();
      Process second = startCopier();
      readers.forEach(reader -> reader.catchUp(source, url(registry)));
      awaitCopied(first, second);

      first.destroyForcibly().waitFor();
      awaitCopied(second);
      Process third = startCopier();
      readers.forEach(reader -> reader.catchUp(source, url(registry)));

      int leader = leaderOfFirstPartition();
      nodes.kill(leader);
      register(
          2,
          SECOND_SCHEMA,
          orderFields().name("currency").type().stringType().stringDefault("EUR"));
      load.useSchema(SECOND_SCHEMA);
      awaitCopied(second, third);

      nodes.start(leader, Map.of());
      nodes.awaitHealthy();
      second.destroyForcibly().waitFor();
      List<Order> committed = load.finish();
      awaitLastMarkers();
      awaitCopied(third);
      return committed;
    }
  }

  private Process startCopier() throws IOException {
    return funes.start(mirror("run") + " --from-registry " + url(registry));
  }

  private String mirror(String command) {
    return "mirror %s --from-kafka %s --source-config source.properties"
        .formatted(command, kafka.saslAddress());
  }

  /** Waits until the copy has reached the source's current stable offsets. */
  private void awaitCopied(Process... copiers) {
    try (var original = source.consumer(Map.of());
        var copy = target.consumer(Map.of())) {
      var goals = original.endOffsets(OrderReader.PARTITIONS);
      await("the copy; see " + directory)
          .atMost(PATIENCE)
          .pollInSameThread()
          .failFast(() -> assertThat(copiers).as("see %s", directory).allMatch(Process::isAlive))
          .untilAsserted(() ->
              copy.endOffsets(OrderReader.PARTITIONS)
                  .forEach((partition, end) ->
                      assertThat(end).isGreaterThanOrEqualTo(goals.get(partition))));
    }
  }

  /** Kafka acknowledges an abort before it writes the markers. */
  private void awaitLastMarkers() {
    try (var admin = source.admin()) {
      await()
          .atMost(PATIENCE)
          .until(() ->
              admin.listTransactions().all().get().stream()
                  .allMatch(each -> each.state() == TransactionState.COMPLETE_ABORT));
    }
  }

  private int leaderOfFirstPartition() throws Exception {
    try (var admin = target.admin()) {
      var topic = admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC);
      return topic.partitions().getFirst().leader().id();
    }
  }

  /** Groups may only be described, because reading a group includes committing its offsets. */
  private void grantReading() throws Exception {
    List<AclBinding> acls =
        List.of(
            allow(AclOperation.READ, ResourceType.TOPIC),
            allow(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC),
            allow(AclOperation.DESCRIBE, ResourceType.GROUP));
    try (var admin = source.admin()) {
      admin.createAcls(acls).all().get();
    }
    Files.write(
        directory.resolve("source.properties"),
        KafkaBroker.SASL_SETTINGS.entrySet().stream()
            .map(each -> each.getKey() + "=" + each.getValue())
            .toList());
  }

  private static AclBinding allow(AclOperation operation, ResourceType type) {
    return new AclBinding(
        new ResourcePattern(type, "*", PatternType.LITERAL),
        new AccessControlEntry(
            KafkaBroker.SASL_PRINCIPAL, "*", operation, AclPermissionType.ALLOW));
  }

  /** Also checks that Kafka would have denied and logged one. */
  private void assertNoWriteWasAttempted() throws IOException {
    // Kafka tries the right to describe the cluster before it lists groups one by one.
    assertThat(kafka.denials()).allMatch(line -> line.contains("operation = DESCRIBE "));
    Map<String, Object> settings = new HashMap<>(KafkaBroker.SASL_SETTINGS);
    settings.put("enable.idempotence", false);
    try (var producer = new KafkaAccess(kafka.saslAddress()).producer(settings)) {
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>(TOPIC, "denied")).get())
          .hasRootCauseInstanceOf(AuthorizationException.class);
    }
    assertThat(kafka.denials()).anyMatch(line -> line.contains("operation = WRITE "));
  }

  private static SchemaBuilder.FieldAssembler<?> orderFields() {
    return SchemaBuilder.record("Order").fields().requiredLong("number");
  }

  /** Uses an id that the target would not assign by itself. */
  private void register(int version, int id, SchemaBuilder.FieldAssembler<?> fields) {
    try (Admin admin = Admin.open(ClientConfig.builder().servers(registry.servers()).build())) {
      admin.schemas().setMode("", RegistryMode.IMPORT, true);
      admin
          .schemas()
          .importSchema(
              TOPIC + "-value",
              version,
              id,
              Schema.of(SchemaType.AVRO, fields.endRecord().toString()));
    }
  }

  private static URI url(RealNodes cluster) {
    return URI.create("http://" + cluster.addresses("http").getFirst());
  }

  private static List<Order> byPartition(List<Order> orders) {
    return orders.stream().sorted(Comparator.comparingInt(Order::partition)).toList();
  }
}

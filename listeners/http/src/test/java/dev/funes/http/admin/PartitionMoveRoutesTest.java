package dev.funes.http.admin;

import static dev.funes.client.AccessRule.Operation.ALTER;
import static dev.funes.client.AccessRule.Operation.DESCRIBE;
import static dev.funes.http.admin.Api.eventually;
import static dev.funes.http.admin.Api.row;
import static dev.funes.http.admin.Api.rows;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.PartitionMove;
import dev.funes.client.PartitionMoveAdmin;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.PartitionId;
import dev.funes.http.TestHttp;
import dev.funes.server.testing.FunesCluster;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The operator may describe and alter the cluster, but of the topics may describe only orders. */
@Tag("cluster")
class PartitionMoveRoutesTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http").withSecurity();

  private static final String MOVES = "/partition-moves";
  private static final int PARTITION_BYTES = 4_000_000;
  private static final long SLOW = 20_000;

  @AutoClose private static Admin admin;
  private static Api api;

  @BeforeAll
  static void createTopicsAndRules() {
    admin = TestHttp.admin(CLUSTER);
    api = as("admin");
    admin.addRaftGroups(4, false);
    eventually().until(() -> CLUSTER.node(1).replica().placement().readyRaftGroupCount() == 4);
    try (Producer producer = Producer.open(TestHttp.adminConfig(CLUSTER))) {
      for (String topic : List.of("orders", "secret")) {
        admin.createTopic(topic, 1, TopicSettings.DEFAULTS);
        for (int i = 0; i < 40; i++) {
          byte[] value = new byte[PARTITION_BYTES / 40];
          new Random(i).nextBytes(value);
          producer.send(ProducerRecord.of(topic, null, value)).join();
        }
      }
    }
    admin
        .security()
        .addRules(
            List.of(
                AccessRule.allow("operator", DESCRIBE, ResourceType.CLUSTER, "*"),
                AccessRule.allow("operator", ALTER, ResourceType.CLUSTER, "*"),
                AccessRule.allow("operator", DESCRIBE, ResourceType.TOPIC, "orders"),
                AccessRule.allow("alice", DESCRIBE, ResourceType.TOPIC, "orders")));
  }

  @AfterEach
  void cancelMoves() {
    admin.partitionMoves().cancelAll();
    eventually().until(() -> api.get(MOVES).get("moves").isEmpty());
  }

  @Test
  void movesAreListedInTheirOrderWithTheirProgress() {
    PartitionMove first = start("secret", SLOW);
    start("orders", 0);

    JsonNode list =
        eventually()
            .until(() -> api.get(MOVES), got -> got.at("/moves/0/copiedBytes").asLong() > 0);
    assertThat(rows(list.get("moves"), "topic", "partition", "phase", "bytesPerSecond", "problem"))
        .containsExactly("secret 0 copying 20000 null", "orders 0 waiting null null");
    assertThat(row(list.at("/moves/0"), "fromRaftGroup", "toRaftGroup"))
        .isEqualTo(first.from() + " " + first.to());
    assertThat(list.at("/moves/0/totalBytes").asInt())
        .isBetween(PARTITION_BYTES, PARTITION_BYTES + 100_000);
    assertThat(metric("moves_unfinished")).isEqualTo(2);

    JsonNode page = api.get(MOVES + "?offset=1&limit=1");
    assertThat(row(page, "total")).isEqualTo("2");
    assertThat(rows(page.get("moves"), "topic")).containsExactly("orders");
    assertThat(api.problem("GET", MOVES + "?limit=0", "")).isEqualTo("400 INVALID_ARGUMENT limit");
  }

  @Test
  void theMetricsCountACancelledAttemptAndASwitch() {
    double failed = metric("move_failed_attempts_total");
    start("secret", SLOW);
    eventually().until(() -> api.get(MOVES).at("/moves/0/copiedBytes").asLong() > 0);
    cancelMoves();
    eventually().until(() -> metric("move_failed_attempts_total") > failed);

    double switched = metric("moves_switched_total");
    double copied = metric("move_copied_bytes_total");
    start("orders", 0);
    eventually()
        .untilAsserted(() -> {
          assertThat(metric("moves_switched_total")).isEqualTo(switched + 1);
          assertThat(metric("moves_unfinished")).isZero();
        });
    assertThat(metric("move_copied_bytes_total") - copied)
        .isBetween(1.0 * PARTITION_BYTES, 1.1 * PARTITION_BYTES);
    assertThat(metric("move_last_pause_seconds")).isStrictlyBetween(0.0, 60.0);
  }

  @Test
  void aTopicIsNamedOnlyToThoseWhoMayDescribeIt() {
    start("secret", SLOW);
    start("orders", SLOW);

    assertThat(as("alice").problem("GET", MOVES, "")).startsWith("403 PERMISSION_DENIED");
    assertThat(rows(as("operator").get(MOVES).get("moves"), "topic"))
        .containsExactly("null", "orders");
    try (Admin operator = Admin.open(operatorConfig())) {
      PartitionMoveAdmin moves = operator.partitionMoves();
      assertThat(topics(moves.list())).containsExactly("", "orders");
      assertThat(topics(moves.cancelAll())).containsExactly("", "orders");

      cancelMoves();
      admin.createTopic("secret-wide", 8, TopicSettings.DEFAULTS);
      assertThat(topics(admin.partitionMoves().planFor(8))).contains("secret-wide");
      assertThat(topics(moves.planFor(8))).contains("").isSubsetOf("", "orders");
    }
  }

  private static List<String> topics(List<PartitionMove> moves) {
    return moves.stream().map(move -> move.partition().topic()).toList();
  }

  /** Moves the topic's only partition to the next Raft group. */
  private static PartitionMove start(String topic, long bytesPerSecond) {
    var view = CLUSTER.node(1).replica().view();
    PartitionId id = new PartitionId(Objects.requireNonNull(view.topic(topic)).topicId(), 0);
    int target = view.placement().raftGroupOf(id).value() % 4 + 1;
    return admin
        .partitionMoves()
        .start(Map.of(new TopicPartition(topic, 0), target), bytesPerSecond)
        .getFirst();
  }

  private static double metric(String suffix) {
    String prefix = "funes_partition_" + suffix + " ";
    return api.http()
        .get("/metrics")
        .text()
        .lines()
        .filter(line -> line.startsWith(prefix))
        .mapToDouble(line -> Double.parseDouble(line.substring(prefix.length())))
        .findFirst()
        .orElseThrow();
  }

  private static ClientConfig operatorConfig() {
    return ClientConfig.builder()
        .servers(CLUSTER.addresses())
        .tls(CLUSTER.caFile())
        .certificate(CLUSTER.certificateFile("operator"), CLUSTER.keyFile("operator"))
        .build();
  }

  private static Api as(String user) {
    return new Api(TestHttp.as(CLUSTER, 1, user));
  }
}

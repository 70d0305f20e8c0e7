package dev.funes.kafka.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.client.ClientConfig;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.Topic;
import dev.funes.replication.node.Replica;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kafka's admin client against four nodes, so that each Raft group is absent from one node. */
@Tag("cluster")
class ClusterAdminTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int PARTITIONS = 4;

  @RegisterExtension
  static final FunesCluster cluster = FunesCluster.ofNodes(4).withListener("kafka");

  private static Admin admin;

  @BeforeAll
  static void createTopic() {
    // The admin client does not retry every error that a leadership transfer causes.
    cluster.awaitPreferredLeaders();
    try (dev.funes.client.Admin funes =
        dev.funes.client.Admin.open(ClientConfig.builder().servers(cluster.addresses()).build())) {
      funes.createTopic("orders", PARTITIONS, TopicSettings.DEFAULTS);
    }
    admin = Admin.create(Map.of("bootstrap.servers", cluster.addresses("kafka")));
  }

  @AfterAll
  static void close() {
    admin.close();
  }

  @Test
  void describesTheCluster() throws Exception {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(admin.describeCluster().nodes().get())
                .extracting(node -> node.host() + ":" + node.port())
                .containsExactlyInAnyOrder(cluster.addresses("kafka").split(",", -1)));

    DescribeClusterResult result =
        admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true));
    assertThat(result.clusterId().get()).isEqualTo("test");
    assertThat(result.nodes().get()).contains(result.controller().get());
    assertThat(result.authorizedOperations().get())
        .contains(AclOperation.DESCRIBE, AclOperation.ALTER);
  }

  @Test
  void describesLeadersAndReplicasByNameAndById() throws Exception {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(describe("orders").partitions())
                .hasSize(PARTITIONS)
                .allSatisfy(partition -> {
                  assertThat(partition.replicas()).hasSize(3).contains(partition.leader());
                  assertThat(partition.isr())
                      .containsExactlyInAnyOrderElementsOf(partition.replicas());
                  Replica leader = cluster.node(partition.leader().id()).replica();
                  Topic topic = Objects.requireNonNull(leader.view().topic("orders"));
                  assertThat(
                          leader
                              .status(
                                  leader
                                      .placement()
                                      .raftGroupOf(topic.partition(partition.partition())))
                              .leaderReady())
                      .isTrue();
                }));

    Uuid id = describe("orders").topicId();
    assertThat(
            admin
                .describeTopics(TopicCollection.ofTopicIds(List.of(id)))
                .allTopicIds()
                .get()
                .values())
        .extracting(TopicDescription::name)
        .containsExactly("orders");
  }

  @Test
  void describingAnUnknownTopicDoesNotCreateIt() throws Exception {
    assertThatThrownBy(() -> describe("absent"))
        .hasCauseInstanceOf(UnknownTopicOrPartitionException.class);
    assertThat(admin.listTopics().names().get()).containsExactly("orders");
  }

  @Test
  void eachNodeListsItsReplicasInItsLogDirectory() throws Exception {
    List<TopicPartition> replicas = new ArrayList<>();
    admin
        .describeLogDirs(List.of(1, 2, 3, 4))
        .allDescriptions()
        .get()
        .forEach((id, directories) -> {
          assertThat(directories).containsOnlyKeys(cluster.node(id).config().data().toString());
          LogDirDescription directory = directories.values().iterator().next();
          assertThat(directory.usableBytes().orElseThrow())
              .isBetween(1L, directory.totalBytes().orElseThrow());
          replicas.addAll(directory.replicaInfos().keySet());
        });

    assertThat(replicas).hasSize(3 * PARTITIONS);
    assertThat(Set.copyOf(replicas)).hasSize(PARTITIONS);
  }

  @Test
  void aSettledClusterHasNoReassignments() throws Exception {
    assertThat(admin.listPartitionReassignments().reassignments().get()).isEmpty();
    assertThat(
            admin
                .listPartitionReassignments(
                    Set.of(
                        new TopicPartition("orders", 0),
                        new TopicPartition("orders", 99),
                        new TopicPartition("absent", 0)))
                .reassignments()
                .get())
        .isEmpty();
  }

  @Test
  void aReassignmentIsRejectedWithTheCommandsThatMovePartitions() {
    var results =
        admin
            .alterPartitionReassignments(
                Map.of(
                    new TopicPartition("orders", 0),
                    Optional.of(new NewPartitionReassignment(List.of(2, 3, 4))),
                    new TopicPartition("orders", 1),
                    Optional.empty()))
            .values();

    assertThat(results.values())
        .hasSize(2)
        .allSatisfy(result ->
            assertThatThrownBy(result::get)
                .hasCauseInstanceOf(InvalidReplicaAssignmentException.class)
                .hasMessageContainingAll("funes topic move", "funes cluster balance --partitions"));
  }

  @Test
  void reportsThatSecurityIsDisabled() {
    assertThatThrownBy(() -> admin.describeAcls(AclBindingFilter.ANY).values().get())
        .hasCauseInstanceOf(SecurityDisabledException.class);
  }

  private static TopicDescription describe(String topic) throws Exception {
    return Objects.requireNonNull(
        admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic));
  }
}

package dev.funes.server.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.CommittedOffset;
import dev.funes.client.Consumer;
import dev.funes.client.GroupInfo;
import dev.funes.client.GroupMember;
import dev.funes.client.ResetTo;
import dev.funes.client.Subscription;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.server.TestClients;
import dev.funes.server.dev.DevAddresses;
import dev.funes.server.dev.DevCluster;
import dev.funes.server.dev.DevOptions;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client that reaches node 1 through a TCP relay, and no node at its advertised address: the
 * nodes advertise a loopback address that they do not listen on.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs all of 127.0.0.0/8")
@SuppressWarnings("NullAway.Init") // start() sets the fields
@Tag("cluster")
class TunnelTest {
  private static final NodeId BOOTSTRAP = new NodeId(1);
  private static final int PARTITIONS = 3;
  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final List<String> FATAL = new CopyOnWriteArrayList<>();

  private static DevCluster cluster;
  private static TcpRelay relay;
  private static String tunnel;
  private static ClientConfig config;
  private static Admin admin;

  @BeforeAll
  static void start(@TempDir Path data) throws IOException {
    List<Integer> ports = FreePorts.pick(7);
    List<NodeEndpoint> nodes = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      nodes.add(new NodeEndpoint(new NodeId(i + 1), "127.0.0.1", ports.get(i), ports.get(3 + i)));
    }
    cluster =
        DevCluster.start(
            Placement.of("tunnel", nodes, 2),
            data,
            new DevOptions()
                .fatal((message, _) -> FATAL.add(message))
                .addresses(new DevAddresses(null, "127.0.3.1", 0))
                .raft(raft -> raft.withBalanceMillis(0))); // Only the tests move leadership.
    assertThat(cluster.awaitLeaders(WAIT.toMillis())).isTrue();
    relay = new TcpRelay("127.0.0.1", ports.get(6), "127.0.0.1", ports.getFirst());
    tunnel = "127.0.0.1:" + ports.get(6);
    config = TestClients.config(tunnel);
    admin = Admin.open(config);
  }

  @AfterAll
  static void stop() throws IOException {
    admin.close();
    relay.close();
    cluster.close();
    assertThat(FATAL).isEmpty();
  }

  @Test
  void everyGroupAndOffsetCallWorks() {
    String group = groupOnOtherNodes("calls");
    createAndFill(group);
    try (Consumer member = Consumer.open(config, group)) {
      member.subscribe(Subscription.to(group));
      member.awaitJoined(WAIT);
      readOneRecordPerPartition(member);
      member.commit();

      assertThat(admin.describeGroup(group).members())
          .extracting(GroupMember::id)
          .containsExactly(member.memberId());
      admin.pauseGroup(group);
      pollUntil(member, Consumer::isPaused);
      admin.resumeGroup(group);
      pollUntil(member, Predicate.not(Consumer::isPaused));
    }

    assertThat(admin.describeGroup(group).members()).isEmpty();
    assertThat(admin.listGroups()).extracting(GroupInfo::name).contains(group);
    assertThat(offsets(group)).containsExactly(1L, 1L, 1L);
    admin.putBookmark(group, "read", false);
    admin.resetOffsets(group, List.of(), new ResetTo.Start(), false);
    assertThat(offsets(group)).containsExactly(0L, 0L, 0L);
    admin.undoReset(group, false);
    admin.commitOffsets(group, List.of(CommittedOffset.of(new TopicPartition(group, 0), 0)));
    assertThat(offsets(group)).containsExactly(0L, 1L, 1L);
    assertThat(admin.offsetHistory(group, 0, 10, true).entries()).hasSize(2);
    assertThat(admin.bookmarks(group)).hasSize(1);
    admin.deleteBookmark(group, "read");
    assertThat(admin.deleteOffsets(group, List.of())).isEqualTo(PARTITIONS);
    admin.deleteGroup(group);
    assertThat(admin.listGroups()).extracting(GroupInfo::name).doesNotContain(group);
  }

  @Test
  void aMemberFollowsItsCoordinatorToAnotherUnreachableNode() {
    String group = groupOnOtherNodes("moving");
    createAndFill(group);
    try (Consumer member = Consumer.open(config, group)) {
      member.subscribe(Subscription.to(group));
      readOneRecordPerPartition(member);
      String memberId = member.memberId();

      RaftGroupId raftGroup = cluster.placement().raftGroupOfConsumerGroup(group);
      NodeId from =
          new NodeId(Objects.requireNonNull(admin.describeGroup(group).coordinator()).nodeId());
      NodeId to = new NodeId(from.value() == 2 ? 3 : 2);
      Objects.requireNonNull(cluster.node(from.value()))
          .replica()
          .transferLeadership(raftGroup, to)
          .join();
      fill(group);
      readOneRecordPerPartition(member);
      member.commit();

      assertThat(member.memberId()).isEqualTo(memberId);
      assertThat(offsets(group)).containsExactly(2L, 2L, 2L);
    }
  }

  /** Time has to pass here: the consumer retries the unreachable leaders every three seconds. */
  @Test
  @Tag("slow")
  void anIdleConsumerOutlastsItsDeliveryTimeout() {
    createAndFill("idle");
    try (Consumer consumer =
        Consumer.open(config.toBuilder().deliveryTimeout(Duration.ofSeconds(5)).build(), null)) {
      consumer.assign(consumer.partitions("idle"));
      readOneRecordPerPartition(consumer);

      for (int second = 0; second < 12; second++) {
        assertThat(consumer.poll(Duration.ofSeconds(1))).isEmpty();
      }

      fill("idle");
      readOneRecordPerPartition(consumer);
    }
  }

  private static String groupOnOtherNodes(String prefix) {
    Placement placement = cluster.placement();
    return IntStream.range(0, 100)
        .mapToObj(i -> prefix + i)
        .filter(name ->
            !placement.replicas(placement.raftGroupOfConsumerGroup(name)).contains(BOOTSTRAP))
        .findFirst()
        .orElseThrow();
  }

  private static void createAndFill(String topic) {
    admin.createTopic(topic, PARTITIONS, TopicSettings.DEFAULTS);
    fill(topic);
  }

  private static void fill(String topic) {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      TestClients.produce(tunnel, topic, partition, List.of("record"));
    }
  }

  private static void readOneRecordPerPartition(Consumer consumer) {
    for (int i = 0; i < PARTITIONS; i++) {
      assertThat(consumer.poll(WAIT)).hasSize(1);
    }
  }

  private static void pollUntil(Consumer member, Predicate<Consumer> condition) {
    Awaitility.await()
        .pollInSameThread()
        .atMost(WAIT)
        .until(() -> member.poll(Duration.ofMillis(50)).isEmpty() && condition.test(member));
  }

  private static List<Long> offsets(String group) {
    return admin.committedOffsets(group).stream().map(CommittedOffset::offset).toList();
  }
}

package dev.funes.kafka.share;

import static dev.funes.kafka.share.ShareFixture.commit;
import static dev.funes.kafka.share.ShareFixture.eventually;
import static dev.funes.kafka.share.ShareFixture.resource;
import static org.apache.kafka.clients.admin.AlterConfigOp.OpType.APPEND;
import static org.apache.kafka.clients.admin.AlterConfigOp.OpType.DELETE;
import static org.apache.kafka.clients.admin.AlterConfigOp.OpType.SET;
import static org.apache.kafka.clients.admin.AlterConfigOp.OpType.SUBTRACT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.kafka.KafkaSocket;
import dev.funes.kafka.TestBroker;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The configs of groups: their ranges and their effects. */
@Tag("portable")
@Tag("cluster")
final class GroupConfigsTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();

  private final String group = TestBroker.newName();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          consumer.session.timeout.ms        | 45000 60000    | 44999 60001 soon
          consumer.heartbeat.interval.ms     | 5000 15000     | 4999 15001
          consumer.assignment.interval.ms    | 0 15000        | -1 15001
          consumer.assignor.offload.enable   | false          | no
          share.session.timeout.ms           | 45000 60000    | 44999 60001
          share.heartbeat.interval.ms        | 5000 15000     | 4999 15001
          share.assignment.interval.ms       | 0 15000        | -1 15001
          share.assignor.offload.enable      | false          | no
          share.partition.max.record.locks   | 100 4000       | 99 4001
          share.isolation.level              | read_uncommitted read_committed | READ
          streams.session.timeout.ms         | 45000 60000    | 44999 60001
          streams.heartbeat.interval.ms      | 5000 15000     | 4999 15001
          streams.assignment.interval.ms     | 0 15000        | -1 15001
          streams.assignor.offload.enable    | false          | no
          streams.assignor.name              | sticky         | range
          streams.num.standby.replicas       | 0 2            | -1 3
          streams.num.warmup.replicas        | 0 20           | -1 21
          streams.initial.rebalance.delay.ms | 0 2147483647   | -1 2147483648
          streams.task.offset.interval.ms    | 15000          | 14999
          streams.acceptable.recovery.lag    | 0 2147483648   | -1
          streams.rack.aware.assignment.tags | zone zone,rack | zone,zone zone,,rack
          """)
  void aConfigIsStoredOnlyWithinItsRange(String key, String valid, String invalid)
      throws Exception {
    for (String value : valid.split(" ", -1)) {
      change(group, SET, key, value);
      awaitValue(group, key, value);
    }
    for (String value : invalid.split(" ", -1)) {
      assertThatThrownBy(() -> change(group, SET, key, value))
          .as(value)
          .hasCauseInstanceOf(InvalidConfigurationException.class)
          .hasMessageContaining(key);
    }
  }

  @Test
  void aListCanOnlyBeSetAndHasNoLineBreak() {
    String tags = "streams.rack.aware.assignment.tags";

    for (var type : List.of(APPEND, SUBTRACT)) {
      assertThatThrownBy(() -> change(group, type, tags, "zone"))
          .hasCauseInstanceOf(InvalidConfigurationException.class);
    }
    TestBroker.onlyFunes("Kafka stores any character");
    assertThatThrownBy(() -> change(group, SET, tags, "zone\nexists=true"))
        .hasCauseInstanceOf(InvalidConfigurationException.class);
  }

  @Test
  void aGroupThatHasOnlyConfigsIsListedAmongTheConfigResources() throws Exception {
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, BROKER.topic(1, Map.of()).name());
    change(group, SET, "consumer.session.timeout.ms", "50000");
    awaitValue(group, "consumer.session.timeout.ms", "50000");

    eventually()
        .untilAsserted(() ->
            assertThat(listed(ConfigResource.Type.GROUP))
                .contains(resource(group))
                .allMatch(each -> each.type() == ConfigResource.Type.GROUP));
    assertThat(listed())
        .contains(resource(group), topic, new ConfigResource(ConfigResource.Type.BROKER, "1"));
    assertThat(listed(ConfigResource.Type.CLIENT_METRICS)).isEmpty();
    assertThatThrownBy(() -> listed(ConfigResource.Type.UNKNOWN))
        .hasCauseInstanceOf(UnsupportedVersionException.class);
  }

  @Test
  void membersGetTheHeartbeatIntervalOfTheirGroup() throws Exception {
    String topic = BROKER.topic(1, Map.of()).name();
    String shared = group + "-share";
    change(group, SET, "consumer.heartbeat.interval.ms", "7000");
    change(shared, SET, "share.heartbeat.interval.ms", "8000");

    try (var socket = BROKER.socket()) {
      eventually().until(() -> joinConsumers(socket, group, topic), millis -> millis == 7_000);
      eventually().until(() -> joinShare(socket, shared, topic), millis -> millis == 8_000);

      change(group, DELETE, "consumer.heartbeat.interval.ms", "");
      eventually()
          .until(
              () -> joinConsumers(socket, group, topic), millis -> millis > 0 && millis <= 5_000);
    }
  }

  @Tag("slow")
  @Test
  void silentMembersStayForTheSessionTimeoutOfTheirGroup() throws Exception {
    String topic = BROKER.topic(1, Map.of()).name();
    String shared = group + "-share";
    Duration timeout = Duration.ofSeconds(48);
    for (var each : Map.of(group, "consumer", shared, "share").entrySet()) {
      String key = each.getValue() + ".session.timeout.ms";
      change(each.getKey(), SET, key, "" + timeout.toMillis());
      awaitValue(each.getKey(), key, "" + timeout.toMillis());
    }
    long startNanos = System.nanoTime();
    try (var socket = BROKER.socket()) {
      eventually().until(() -> joinConsumers(socket, group, topic) > 0);
      eventually().until(() -> joinShare(socket, shared, topic) > 0);
    }

    eventually()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
          var consumers = BROKER.admin().describeConsumerGroups(List.of(group)).all().get();
          var sharers = BROKER.admin().describeShareGroups(List.of(shared)).all().get();
          int members =
              consumers.get(group).members().size() + sharers.get(shared).members().size();
          if (System.nanoTime() - startNanos < timeout.minusSeconds(1).toNanos()) {
            assertThat(members).isEqualTo(2);
          }
          return members == 0;
        });
  }

  @Test
  void theMembersOfAShareGroupHoldOnlySoManyRecordsOfEachPartition() throws Exception {
    try (ShareFixture share = new ShareFixture(BROKER, group, 2)) {
      share.configure(group, "share.record.lock.duration.ms", "60000");
      share.configure(group, "share.partition.max.record.locks", "100");
      awaitValue(group, "share.partition.max.record.locks", "100");
      share.send(
          IntStream.range(0, 600)
              .mapToObj(i -> new ProducerRecord<>(group, i % 2, "k", "v"))
              .toList());
      var member =
          share.join(Map.of("share.acquire.mode", "record_limit", "max.poll.records", 1_000));

      var first = ShareFixture.read(member, 1, _ -> {});
      assertThat(first).map(ConsumerRecord::offset).allMatch(offset -> offset < 100).contains(99L);

      share.configure(group, "share.partition.max.record.locks", "150");
      commit(member);
      assertThat(ShareFixture.read(member, 600 - first.size(), _ -> {}))
          .hasSize(600 - first.size());
      TestBroker.onlyFunes("Kafka has no queues");
      assertThat(share.funes().queues().describe(group).summary().info().attributes())
          .containsEntry("kafka.record-locks", "150");
      change(group, DELETE, "share.partition.max.record.locks", "");
      assertThat(share.funes().queues().describe(group).summary().info().attributes())
          .doesNotContainKey("kafka.record-locks");
    }
  }

  /** Returns the heartbeat interval, which is 0 after an error. */
  static int joinConsumers(KafkaSocket socket, String group, String topic) {
    var join =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId("member")
            .setRebalanceTimeoutMs(600_000)
            .setSubscribedTopicNames(List.of(topic))
            .setTopicPartitions(List.of());
    return socket.call(join, 1, new ConsumerGroupHeartbeatResponseData()).heartbeatIntervalMs();
  }

  static int joinShare(KafkaSocket socket, String group, String topic) {
    var join =
        new ShareGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId("member")
            .setSubscribedTopicNames(List.of(topic));
    return socket.call(join, 1, new ShareGroupHeartbeatResponseData()).heartbeatIntervalMs();
  }

  private static void change(String id, AlterConfigOp.OpType type, String key, String value)
      throws Exception {
    var change = new AlterConfigOp(new ConfigEntry(key, value), type);
    BROKER.admin().incrementalAlterConfigs(Map.of(resource(id), List.of(change))).all().get();
  }

  private static Collection<ConfigResource> listed(ConfigResource.Type... types) throws Exception {
    return BROKER
        .admin()
        .listConfigResources(Set.of(types), new ListConfigResourcesOptions())
        .all()
        .get();
  }

  private static void awaitValue(String id, String key, String value) {
    eventually()
        .untilAsserted(() -> {
          var all = BROKER.admin().describeConfigs(List.of(resource(id))).all().get();
          assertThat(all.get(resource(id)).get(key))
              .isNotNull()
              .extracting(ConfigEntry::value, ConfigEntry::source)
              .containsExactly(value, ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG);
        });
  }
}

package dev.funes.kafka.share;

import static dev.funes.kafka.share.GroupConfigsTest.joinConsumers;
import static dev.funes.kafka.share.GroupConfigsTest.joinShare;
import static dev.funes.kafka.share.ShareFixture.configure;
import static dev.funes.kafka.share.ShareFixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.Placement;
import dev.funes.kafka.KafkaSocket;
import dev.funes.kafka.TestBroker;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
final class GroupConfigsFailoverTest {
  @RegisterExtension
  static final TestBroker BROKER = new TestBroker(FunesCluster.ofNodes(3).withListener("kafka"));

  @Test
  void aNewCoordinatorAppliesTheTimeoutsAndIntervalsOfItsGroups() throws Exception {
    String topic = BROKER.topic(1, Map.of()).name();
    Placement placement = BROKER.cluster().node(1).replica().view().placement();
    var raftGroup = placement.raftGroupOfConsumerGroup("readers");
    String workers =
        Stream.iterate(0, i -> i + 1)
            .map(i -> "workers-" + i)
            .filter(each -> placement.raftGroupOfConsumerGroup(each).equals(raftGroup))
            .findFirst()
            .orElseThrow();
    configure(BROKER.admin(), "readers", "consumer.session.timeout.ms", "60000");
    configure(BROKER.admin(), "readers", "consumer.heartbeat.interval.ms", "7000");
    configure(BROKER.admin(), workers, "share.heartbeat.interval.ms", "8000");
    awaitInterval(7_000, socket -> joinConsumers(socket, "readers", topic));
    int former = BROKER.funes().describeGroup("readers").coordinator().nodeId();

    BROKER.cluster().kill(former);

    awaitInterval(8_000, socket -> joinShare(socket, workers, topic));
    awaitInterval(7_000, socket -> joinConsumers(socket, "readers", topic));
    var groups = BROKER.cluster().node(former % 3 + 1).replica().consumerGroups();
    assertThat(groups.groupRecord("readers").members())
        .map(member -> member.sessionTimeoutMillis())
        .containsExactly(60_000);
  }

  /** Tries every node, because only the coordinator accepts a member. */
  private static void awaitInterval(int millis, ToIntFunction<KafkaSocket> join) {
    List<String> addresses = List.of(BROKER.address().split(",", -1));
    eventually().until(() -> addresses.stream().anyMatch(each -> interval(each, join) == millis));
  }

  private static int interval(String address, ToIntFunction<KafkaSocket> join) {
    try (KafkaSocket socket = new KafkaSocket(address)) {
      return join.applyAsInt(socket);
    } catch (IOException | UncheckedIOException e) {
      return 0; // The node is down.
    }
  }
}

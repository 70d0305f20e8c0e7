package dev.funes.gateway.forward;

import static dev.funes.gateway.forward.TestClient.await;
import static dev.funes.gateway.forward.TestClient.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.QueueArguments;
import dev.funes.server.testing.FunesCluster;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A dead-letter target whose only replica is on a stopped node. */
@Tag("cluster")
@Timeout(240)
class UnavailableTargetTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(3).withReplicationFactor(1);

  @Test
  void aQueueIsNotDeletedUntilItsTargetCanTakeItsDeadLetters() throws Exception {
    TestClient first = new TestClient(CLUSTER, 1);
    first.queue("jobs", ForwardingTest.deadLetters(OptionalLong.of(1), "", "failed"));
    new TestClient(CLUSTER, 3).queue("failed", QueueArguments.NONE);
    int sourceNode = nodeOf("jobs");
    int targetNode = nodeOf("failed");
    assertThat(targetNode).isNotEqualTo(sourceNode);
    TestClient client = new TestClient(CLUSTER, sourceNode);
    CLUSTER.stop(targetNode);
    List.of("a", "b", "c").forEach(value -> client.publish("", "jobs", value));
    await(() -> assertThat(client.figures("jobs").getDead()).isEqualTo(3));

    assertThatThrownBy(() -> client.api.deleteQueue("jobs", false, false).join())
        .cause()
        .hasMessageEndingWith("was not deleted, because its dead letters cannot be forwarded now")
        .isInstanceOfSatisfying(
            GatewayException.class,
            failure -> assertThat(failure.kind()).isEqualTo(GatewayException.Kind.UNAVAILABLE));
    assertThat(client.figures("jobs").getDead()).isEqualTo(3);

    CLUSTER.restart(targetNode);
    CLUSTER.awaitLeaders();
    client.api.deleteQueue("jobs", false, false).join();

    assertThat(client.broker.queueLookup().byName("jobs")).isNull();
    var consumer = client.consume("failed");
    assertThat(List.of(text(consumer.next()), text(consumer.next()), text(consumer.next())))
        .containsExactlyInAnyOrder("a", "b", "c");
  }

  private static int nodeOf(String topic) {
    try (Admin admin = Admin.open(ClientConfig.builder().servers(CLUSTER.addresses()).build())) {
      return admin.describeTopic(topic).partitions().getFirst().replicas().getFirst().nodeId();
    }
  }
}

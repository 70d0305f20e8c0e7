package dev.funes.mqtt;

import static dev.funes.mqtt.RawClient.persistent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.broker.Broker;
import dev.funes.server.NodeBrokers;
import dev.funes.server.testing.FunesCluster;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
@Tag("cluster")
class AbandonedConnectTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("mqtt");

  @Test
  void aClientThatLeavesBeforeItsConnAckDoesNotTakeTheSession() throws Exception {
    Broker broker = NodeBrokers.of(CLUSTER.node(1));
    try (RawClient holder = new RawClient(CLUSTER.address("mqtt", 1)).connected(persistent("id"));
        RawClient impatient = new RawClient(CLUSTER.address("mqtt", 1))) {
      // As on an overloaded node, the holder does not react when it is asked to end.
      CompletableFuture<Void> asked = new CompletableFuture<>();
      broker
          .holders()
          .onRecall(_ -> {
            asked.complete(null);
            return new CompletableFuture<>();
          });
      impatient.send(persistent("id").build());
      asked.get();

      assertThat(impatient.endOutput().rest()).isEmpty();
      await()
          .atMost(RawClient.PATIENCE)
          .until(() -> broker.metrics().registry().get("funes.sessions.open").gauge().value() == 1);

      assertThat(holder.subscribe(1, "a").publish("a", "kept").bodies(1)).containsExactly("kept");
    }
  }

  @Test
  void packetsThatFollowAConnectTakeEffectAlthoughTheClientHasLeft() {
    try (RawClient watcher = new RawClient(CLUSTER.address("mqtt", 1));
        RawClient sensor = new RawClient(CLUSTER.address("mqtt", 1))) {
      watcher.connected(RawClient.connect("")).subscribe(0, "b");

      sensor
          .send(RawClient.connect("sensor").build())
          .send(RawClient.message("b", "21", 0, false, 0))
          .endOutput();

      assertThat(watcher.bodies(1)).containsExactly("21");
    }
  }
}

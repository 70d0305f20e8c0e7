package dev.funes.mqtt;

import static dev.funes.mqtt.RawClient.connect;
import static dev.funes.mqtt.RawClient.message;
import static dev.funes.mqtt.RawClient.persistent;
import static dev.funes.mqtt.RawClient.withWill;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.mqtt.RawClient.Got;
import dev.funes.server.testing.FunesCluster;
import io.netty.handler.codec.mqtt.MqttMessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A session that moves between nodes. */
@Tag("slow")
class MqttFailoverTest {
  @RegisterExtension
  static final FunesCluster cluster = FunesCluster.ofNodes(3).withListener("mqtt");

  private final List<RawClient> clients = new ArrayList<>();

  @AfterEach
  void disconnect() {
    clients.forEach(RawClient::close);
  }

  @Test
  void aSessionResumesOnAnotherNodeAfterATakeoverAndAfterItsNodeStops() {
    RawClient publisher = socket(3).connected(connect("")).subscribe(0, "wills");
    RawClient first = socket(2).connected(persistent("device")).subscribe(2, "orders/+");
    RawClient second = socket(1).connected(withWill(persistent("device"), "wills"));
    assertThat(first.error()).startsWith("8e");
    publisher.send(message("orders/1", "in flight", 2, false, 1000)).next(MqttMessageType.PUBREC);
    Got sent = second.receive();

    cluster.stop(1);
    String[] later = IntStream.range(0, 100).mapToObj(i -> "m" + i).toArray(String[]::new);
    publisher.publish("orders/2", later);

    assertThat(second.error()).isEqualTo("8b the node is shutting down");
    RawClient third = socket(2).connected(persistent("device"));
    Got again = third.receive();
    assertThat(List.of(again.body(), again.id(), again.dup()))
        .isEqualTo(List.of("in flight", sent.id(), true));
    assertThat(third.bodies(later.length)).containsExactly(later);
    assertThat(publisher.bodies(1)).containsExactly("gone");
  }

  @Test
  void aSharedSubscriptionHasMembersOnSeveralNodes() {
    String filter = "$share/g/jobs";
    socket(2).connected(persistent("worker")).subscribe(1, filter).disconnect();
    RawClient other = socket(3).connected(connect("")).subscribe(1, filter);
    other.unsubscribe(filter);
    other.publish("jobs", "kept");

    RawClient worker = socket(2).connected(persistent("worker"));
    assertThat(worker.bodies(1)).containsExactly("kept");
    worker.unsubscribe(filter);

    other.publish("jobs", "stale").subscribe(1, filter).publish("jobs", "new");
    assertThat(other.bodies(1)).containsExactly("new");
  }

  private RawClient socket(int node) {
    clients.add(new RawClient(cluster.address("mqtt", node)));
    return clients.getLast();
  }
}

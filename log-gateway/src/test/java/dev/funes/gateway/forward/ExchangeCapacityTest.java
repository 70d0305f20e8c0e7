package dev.funes.gateway.forward;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.Capacity;
import dev.funes.broker.Capacity.Usage;
import dev.funes.proto.v1.Subscriber;
import dev.funes.server.testing.FunesCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class ExchangeCapacityTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  @Test
  void theFullestExchangeIsMeasured() {
    TestClient client = new TestClient(CLUSTER, 1);
    client.fanout("large", "a", "b");
    client.fanout("small", "c");
    var filtered = Subscriber.newBuilder().setQueue("c").setFilterPolicy("{\"n\":[1]}").build();
    client.api.subscribers().subscribe("large", filtered).join();

    var registry = client.broker.metrics().registry();
    TestClient.await(() -> {
      assertThat(Capacity.EXCHANGE_BINDINGS.usage(registry)).contains(new Usage(3, 10_000));
      assertThat(Capacity.EXCHANGE_POLICIES.usage(registry)).contains(new Usage(1, 200));
      assertThat(Capacity.EXCHANGE_URLS.usage(registry)).contains(new Usage(0, 100));
    });
    client.api.close().join();
  }
}

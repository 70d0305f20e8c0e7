package dev.funes.broker.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.TopicName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ResourceNamesTest {
  @Test
  void plainNamesStay() {
    assertThat(ResourceNames.queue("/", "orders.eu-1")).isEqualTo("orders.eu-1");
    assertThat(ResourceNames.exchangeTopic("/", "logs")).isEqualTo("exchange.logs");
    assertThat(ResourceNames.exchangeTopic("/", "")).isEqualTo("exchange.amq.default");
  }

  @Test
  void theHashNeverChanges() {
    assertThat(ResourceNames.queue("prod", "a b"))
        .isEqualTo("prod.a_b--29867f8a970652eef51e4d5b37321d90");
  }

  @Test
  void differentNamesGetDifferentValidResourcesAndNoQueueGetsAReservedOne() {
    Set<String> names =
        new HashSet<>(
            List.of("a", "a b", "a_b", "b.a", "exchange.a", "funes.inbox.1", "funes.route.a"));
    names.addAll(
        List.of(".", "..", "é", "inbox.1", "x".repeat(245), "x".repeat(255), "x".repeat(254)));
    List<String> hosts = List.of("/", "b", "a.b", "a_b", "exchange", "funes", "h".repeat(255));
    for (String name : List.copyOf(names)) {
      for (String host : hosts) { // A client may also choose the resource name of another queue.
        names.add(ResourceNames.queue(host, name));
        names.add(ResourceNames.exchangeTopic(host, name));
        names.add(ResourceNames.exchangeTopic(host, name).substring("exchange.".length()));
      }
    }
    List<String> resources = new ArrayList<>();
    for (String host : hosts) {
      for (String name : names) {
        resources.add(ResourceNames.queue(host, name));
        assertThat(ResourceNames.isReserved(resources.getLast())).as(name).isFalse();
        resources.add(ResourceNames.exchangeTopic(host, name));
      }
    }
    assertThat(Set.copyOf(resources))
        .hasSameSizeAs(resources)
        .allMatch(name -> TopicName.problem(name) == null);
  }
}

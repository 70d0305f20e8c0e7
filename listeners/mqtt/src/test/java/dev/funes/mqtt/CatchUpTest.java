package dev.funes.mqtt;

import static dev.funes.mqtt.RawClient.connect;
import static dev.funes.mqtt.RawClient.persistent;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A session that returns reads its own messages, and few of the others. */
@Tag("cluster")
class CatchUpTest {
  private static final int OTHERS = 6_000;

  @RegisterExtension static final TestNode node = new TestNode();

  private final String host = node.virtualHost();
  private final ExchangeLog log = new ExchangeLog(node.broker(), host);
  private final RawClient publisher = node.client(host, connect(""));

  @Test
  void devicesThatReturnTogetherShareOneBuildAndReadOnlyTheirBlocks() {
    List<String> filters =
        List.of("site/a/pump/cmd", "site/a/pump/#", "site/+/pump/cmd", "+/+/pump/#");
    filters.forEach(each -> device(each).subscribe(1, each).disconnect());
    publishAmongOthers("1", "2", "3", "4", "5");
    double reads = count("pubsub.rereads");
    double indexed = count("block.filter.indexed.records");
    double examined = count("block.filter.examined.records");

    for (RawClient each : filters.stream().map(this::device).toList()) {
      assertThat(each.bodies(5)).containsExactly("1", "2", "3", "4", "5");
    }

    assertThat(count("pubsub.rereads") - reads).isLessThanOrEqualTo(2.0 * filters.size());
    assertThat(count("block.filter.indexed.records") - indexed)
        .isBetween(5.0 * OTHERS - 256, 5.0 * OTHERS + 5);
    assertThat(count("block.filter.examined.records") - examined)
        .isLessThan(filters.size() * 7 * 256.0);
  }

  @Test
  void aBatchThatIsLongerThanAPageOfFiltersIsNotScanned() {
    device("pump").subscribe(1, "site/a/pump/cmd").disconnect();
    List<ProducerRecord> batch = new ArrayList<>(List.of(record("pump", "first".getBytes(UTF_8))));
    IntStream.range(0, 5 * OTHERS).forEach(i -> batch.add(record("d" + i, new byte[0])));
    try (Producer producer = Producer.open(node.nativeConfig())) {
      producer.appendAtomically(new TopicPartition(log.name(), 0), batch).join();
    }
    publisher.publish("site/a/pump/cmd", "last");
    double examined = count("block.filter.examined.records");

    assertThat(device("pump").bodies(2)).containsExactly("first", "last");

    assertThat(count("block.filter.examined.records") - examined).isLessThanOrEqualTo(2 * 256);
  }

  @Test
  void anUnacknowledgedMessageIsSentAgainAfterItsSubscriptionHasEnded() {
    RawClient first = device("pump").subscribe(1, "old", "site/a/pump/cmd");
    publisher.publish("old", "unacknowledged");
    first.receive();
    first.unsubscribe("old");
    first.disconnect();
    publishAmongOthers("new");

    assertThat(device("pump").bodies(2)).containsExactly("unacknowledged", "new");
  }

  @Test
  void theSavedMessagesOfOthersAreReadOnlyOnce() {
    device("all").subscribe(1, "site/#").disconnect();
    device("first").subscribe(1, "site/+/pump/cmd").disconnect();
    device("second").subscribe(1, "site/a/pump/#").disconnect();
    publishAmongOthers("1", "2");
    try (Admin admin = Admin.open(node.nativeConfig())) {
      log.displace(admin, publisher);
      publisher.publish("site/a/pump/cmd", "3");
      assertThat(device("first").bodies(3)).containsExactly("1", "2", "3");
      double reads = count("pubsub.rereads");

      assertThat(device("second").bodies(3)).containsExactly("1", "2", "3");

      assertThat(count("pubsub.rereads") - reads).isLessThanOrEqualTo(6);
      admin.forceDeleteTopic(log.name());
    }
  }

  private void publishAmongOthers(String... bodies) {
    try (Producer producer = Producer.open(node.nativeConfig())) {
      for (String body : bodies) {
        IntStream.range(0, OTHERS)
            .mapToObj(i -> producer.send(record("d" + i, new byte[150])))
            .toList()
            .forEach(CompletableFuture::join);
        publisher.publish("site/a/pump/cmd", body);
      }
    }
  }

  private ProducerRecord record(String device, byte[] body) {
    return ProducerRecord.of(log.name(), ("site.a." + device + ".cmd").getBytes(UTF_8), body);
  }

  private RawClient device(String id) {
    return node.client(host, persistent(id));
  }

  private static double count(String name) {
    return node.broker().metrics().registry().counter(name).count();
  }
}

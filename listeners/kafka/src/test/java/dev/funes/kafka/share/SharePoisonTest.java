package dev.funes.kafka.share;

import static dev.funes.kafka.share.ShareFixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.kafka.TestBroker;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
final class SharePoisonTest {
  @RegisterExtension
  static final TestBroker BROKER = new TestBroker(FunesCluster.ofNodes(3).withListener("kafka"));

  private static final int RECORDS = 6;

  @Test
  void aLastAttemptIsAloneAlthoughItsMemberFetchesFromEveryNode() throws Exception {
    BROKER.cluster().awaitPreferredLeaders();
    try (ShareFixture group = new ShareFixture(BROKER, "spread", 3)) {
      group.configure("spread", "share.delivery.count.limit", "3");
      group.send(
          IntStream.range(0, RECORDS)
              .mapToObj(i -> new ProducerRecord<>("spread", i % 3, "k", "v" + i))
              .toList());
      var consumer = group.join(ShareFixture.EXPLICIT);
      Set<String> accepted = new HashSet<>();
      List<Integer> pollsWithRetry = new ArrayList<>();

      eventually()
          .until(() -> {
            var records = consumer.poll(Duration.ofMillis(50));
            for (var each : records) {
              if (each.deliveryCount().orElseThrow() == 1) {
                consumer.acknowledge(each, AcknowledgeType.RELEASE);
              } else {
                consumer.acknowledge(each);
                accepted.add(each.value());
                pollsWithRetry.add(records.count());
              }
            }
            consumer.commitSync();
            return accepted.size() == RECORDS;
          });

      assertThat(pollsWithRetry).containsOnly(1);
    }
  }
}

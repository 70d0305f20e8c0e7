package dev.funes.sharegroups;

import static dev.funes.sharegroups.DeadLetterReader.COPY;
import static dev.funes.sharegroups.DeadLetterReader.ENABLE;
import static dev.funes.sharegroups.DeadLetterReader.TOPIC;
import static dev.funes.sharegroups.ShareClients.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Every rejected record reaches the dead-letter topic, although leaders fail. */
@Tag("cluster")
final class DeadLetterFailoverTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(3).withListener("kafka");

  private static final Duration POLL = Duration.ofMillis(50);
  private static final int RECORDS = 200;

  private final Set<String> missing = new HashSet<>();

  @Test
  void noDeadLetterIsLostWithTheLeaderOfItsSourceOrItsTarget() throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", CLUSTER.addresses("kafka"));
    try (var group = new ShareClients(config, "jobs", 1);
        var reader = reader(config)) {
      group.createTopic("dlq.jobs", 1, Map.of(ENABLE, "true"));
      group.configure(TOPIC, "missing");
      group.configure(COPY, "true");
      var member = group.join();

      // The topic is missing, so only the source's replicas have these dead letters.
      produce(group, "waiting");
      ShareClients.settle(
          member, RECORDS, each -> member.acknowledge(each, AcknowledgeType.REJECT));
      int source = group.leader("jobs", 0);
      CLUSTER.kill(source);
      eventually().ignoreExceptions().untilAsserted(() -> group.configure(TOPIC, "dlq.jobs"));
      reader.assign(List.of(new TopicPartition("dlq.jobs", 0)));
      eventually().untilAsserted(() -> assertAllArrived(reader));
      CLUSTER.restart(source);
      CLUSTER.awaitPreferredLeaders();

      produce(group, "moving");
      int target = group.leader("dlq.jobs", 0);
      eventually().until(() -> reject(member) > 0);
      member.commitAsync();
      CLUSTER.kill(target);
      eventually()
          .atMost(Duration.ofMinutes(3))
          .untilAsserted(() -> {
            reject(member);
            assertAllArrived(reader);
          });
    }
  }

  private void produce(ShareClients group, String prefix) {
    String[] values = IntStream.range(0, RECORDS).mapToObj(i -> prefix + i).toArray(String[]::new);
    group.produce(values);
    missing.addAll(List.of(values));
  }

  private static int reject(KafkaShareConsumer<String, String> member) {
    var records = member.poll(POLL);
    records.forEach(each -> member.acknowledge(each, AcknowledgeType.REJECT));
    return records.count();
  }

  private void assertAllArrived(KafkaConsumer<String, String> reader) {
    reader.poll(POLL).forEach(each -> missing.remove(each.value()));
    assertThat(missing).isEmpty();
  }

  private static KafkaConsumer<String, String> reader(Map<String, Object> client) {
    Map<String, Object> config = new HashMap<>(client);
    config.put("auto.offset.reset", "earliest");
    return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
  }
}

package dev.funes.kafka.share;

import static dev.funes.kafka.log.LogFixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.kafka.TestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("portable")
@Tag("cluster")
class ShareFetchSizeTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();

  @Test
  void onlyTheFirstRecordOfAFetchMayExceedItsSize() throws Exception {
    String topic = BROKER.topic(1, Map.of("max.message.bytes", "20000000")).name();
    String group = TestBroker.newName();
    var earliest =
        new AlterConfigOp(
            new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
    var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    BROKER.admin().incrementalAlterConfigs(Map.of(resource, List.of(earliest))).all().get();
    try (var producer = BROKER.producer(Map.of("max.request.size", 20_000_000))) {
      for (int size : List.of(1_000, 1_000, 10_000_000, 1_000)) {
        producer.send(new ProducerRecord<>(topic, "x".repeat(size))).get();
      }
    }
    Map<String, Object> settings =
        Map.of("bootstrap.servers", BROKER.address(), "group.id", group, "fetch.max.bytes", 1_500);
    List<Integer> counts = new ArrayList<>();

    try (var member =
        new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      member.subscribe(List.of(topic));
      eventually()
          .until(() -> {
            counts.add(member.poll(Duration.ofMillis(200)).count());
            return counts.stream().mapToInt(count -> count).sum() == 4;
          });
    }

    assertThat(counts).allMatch(count -> count <= 1);
  }
}

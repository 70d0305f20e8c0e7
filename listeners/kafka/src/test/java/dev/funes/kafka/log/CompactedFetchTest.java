package dev.funes.kafka.log;

import static dev.funes.kafka.log.LogFixture.eventually;
import static dev.funes.kafka.log.Messages.fetchRequest;
import static dev.funes.kafka.log.Messages.fetched;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.funes.kafka.KafkaSocket;
import dev.funes.kafka.TestBroker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A fetch returns no empty batch. kafka-go would restart at offset 1 after one. */
@Tag("portable")
@Tag("cluster")
class CompactedFetchTest {
  private static final int KAFKA_GO_VERSION = 10;

  @RegisterExtension static final TestBroker BROKER = new TestBroker();

  private final KafkaSocket socket = BROKER.socket();
  private final String topic =
      BROKER
          .topic(
              1,
              Map.of(
                  "cleanup.policy", "compact",
                  "segment.ms", "1000",
                  "delete.retention.ms", "1000",
                  "min.cleanable.dirty.ratio", "0"))
          .name();

  @AfterEach
  void close() throws IOException {
    socket.close();
  }

  @Test
  void aFetchInAGapReturnsTheNextRecord() throws Exception {
    try (var producer = BROKER.producer(Map.of("enable.idempotence", false))) {
      for (String key : List.of("a", "b", "b", "b", "c")) {
        producer.send(new ProducerRecord<>(topic, key, "value")).get();
      }
      // Kafka compacts a segment only after a later append has closed it.
      eventually()
          .pollInterval(Duration.ofMillis(1_100))
          .until(() -> {
            producer.send(new ProducerRecord<>(topic, "last", "value")).get();
            return !batches(0, KAFKA_GO_VERSION, 1 << 20).contains("1: 1 records");
          });
    }

    assertThat(batches(0, KAFKA_GO_VERSION, 1 << 20))
        .startsWith("0: 1 records", "3: 1 records")
        .noneMatch(batch -> batch.endsWith(" 0 records"));
    assertThat(batches(1, KAFKA_GO_VERSION, 1)).containsExactly("3: 1 records");
  }

  @Test
  void aConsumerReachesTheEndOfALogWhoseLastOffsetWasRemoved() {
    assumeTrue(TestBroker.isFunes(), "Kafka never compacts its last segment");
    try (var producer = BROKER.producer(Map.of("transactional.id", topic))) {
      producer.initTransactions();
      producer.beginTransaction();
      var _ = producer.send(new ProducerRecord<>(topic, "a", "value"));
      producer.flush();
      producer.commitTransaction();
    }
    eventually().until(() -> !batches(0, 12, 1 << 20).getFirst().contains("transactional"));
    eventually().until(() -> batches(1, KAFKA_GO_VERSION, 1 << 20).isEmpty());

    assertThat(batches(0, KAFKA_GO_VERSION, 1 << 20)).containsExactly("0: 1 records");
    assertThat(batches(1, 11, 1 << 20)).containsExactly("1: marker");
    // kafka-python 2.3, with and without a fetch session.
    assertThat(batches(fetchRequest(topic, 1 << 20, 1).setSessionEpoch(0), 10))
        .containsExactly("1: marker");
    for (int version = 4; version <= 10; version++) {
      assertThat(batches(fetchRequest(topic, 1 << 20, 1), version)).containsExactly("0: marker");
    }
    for (String isolation : List.of("read_committed", "read_uncommitted")) {
      try (var consumer = BROKER.consumer(Map.of("isolation.level", isolation))) {
        TopicPartition partition = new TopicPartition(topic, 0);
        consumer.assign(List.of(partition));
        consumer.seek(partition, 0);
        List<String> keys = new ArrayList<>();
        eventually()
            .until(() -> {
              consumer.poll(Duration.ofMillis(100)).forEach(each -> keys.add(each.key()));
              return consumer.position(partition) == 2;
            });
        assertThat(keys).containsExactly("a");
      }
    }
  }

  /** Sends a log start offset of 0, as kafka-go does. */
  private List<String> batches(long offset, int version, int bytesMax) {
    FetchRequestData request = fetchRequest(topic, bytesMax, offset);
    request.topics().getFirst().partitions().getFirst().setLogStartOffset(0);
    return batches(request, version);
  }

  private List<String> batches(FetchRequestData request, int version) {
    socket.send(request, version);
    PartitionData partition = fetched(socket, version).getFirst();
    assertThat(partition.errorCode()).isZero();
    List<String> batches = new ArrayList<>();
    for (var batch : FetchResponse.recordsOrFail(partition).batches()) {
      batch.ensureValid();
      String kind = batch.isTransactional() ? " transactional records" : " records";
      batches.add(
          batch.baseOffset()
              + ": "
              + (batch.isControlBatch() ? "marker" : batch.countOrNull() + kind));
    }
    return batches;
  }
}

package dev.funes.kafka.log;

import static dev.funes.kafka.log.Messages.fetch;
import static dev.funes.kafka.log.Messages.fetchRequest;
import static dev.funes.kafka.log.Messages.produce;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.kafka.KafkaSocket;
import dev.funes.kafka.TestBroker;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("portable")
@Tag("cluster")
class TopicConfigEffectsTest {
  private static final String VALUE = "compressible ".repeat(20_000);

  @RegisterExtension static final TestBroker BROKER = new TestBroker();

  @ParameterizedTest
  @CsvSource({
    "producer, lz4, lz4",
    "uncompressed, zstd, none",
    "gzip, none, gzip",
    "snappy, gzip, snappy",
    "lz4, snappy, lz4",
    "zstd, lz4, zstd"
  })
  void batchesAreStoredInTheCodecOfTheTopic(String config, String sent, String stored)
      throws Exception {
    String topic = BROKER.topic(1, Map.of("compression.type", config)).name();

    try (KafkaSocket socket = BROKER.socket()) {
      assertThat(produce(socket, topic, batch(sent)).errorCode()).isZero();
      var fetched = fetch(socket, fetchRequest(topic, 1 << 20, 0)).getFirst();

      var batch = ((MemoryRecords) fetched.records()).firstBatch();
      batch.ensureValid();
      assertThat(batch.compressionType().name).isEqualTo(stored);
      assertThat(Messages.valuesOf(fetched)).containsExactly(VALUE, VALUE);
    }
  }

  @Test
  void theSizeLimitAlsoAppliesInTheCodecOfTheTopic() throws Exception {
    var configs = Map.of("compression.type", "uncompressed", "max.message.bytes", "100000");
    String topic = BROKER.topic(1, configs).name();

    try (KafkaSocket socket = BROKER.socket()) {
      assertThat(produce(socket, topic, batch("zstd")).errorCode())
          .isEqualTo(Errors.MESSAGE_TOO_LARGE.code());
    }
  }

  @ParameterizedTest
  @CsvSource({"100000, zstd, INVALID_RECORD", "100000, none, NONE", "300000, zstd, NONE"})
  void theDecompressedSizeLimitsEachRecordOfACompressedBatch(
      String limit, String codec, Errors error) throws Exception {
    String topic = BROKER.topic(1, Map.of("max.decompressed.message.bytes", limit)).name();

    try (KafkaSocket socket = BROKER.socket()) {
      assertThat(Errors.forCode(produce(socket, topic, batch(codec)).errorCode())).isEqualTo(error);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "segment.ms, 100",
    "segment.bytes, 2147483647",
    "remote.copy.lag.ms, 60000",
    "remote.copy.lag.bytes, 0"
  })
  void aConfigWithLittleOrNoEffectIsAcceptedAndReported(String key, String value) throws Exception {
    String topic = BROKER.topic(1, Map.of(key, value)).name();
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);

    var config = BROKER.admin().describeConfigs(List.of(resource)).all().get().get(resource);

    assertThat(config.get(key).value()).isEqualTo(value);
    try (KafkaSocket socket = BROKER.socket()) {
      assertThat(produce(socket, topic, batch("none")).errorCode()).isZero();
    }
  }

  private static MemoryRecords batch(String codec) {
    var record = new SimpleRecord(System.currentTimeMillis(), VALUE.getBytes(UTF_8));
    return MemoryRecords.withRecords(Compression.of(codec).build(), record, record);
  }
}

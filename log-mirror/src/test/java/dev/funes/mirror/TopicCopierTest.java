package dev.funes.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.ErrorCode;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopicCopierTest {
  @Test
  void aTopicsOwnConfigIsCopiedEvenIfItHasTheDefaultValue() {
    assertThat(wanted("cleanup.policy", "delete", ConfigSource.DYNAMIC_TOPIC_CONFIG))
        .isEqualTo(Map.of("cleanup.policy", "delete"));
  }

  @Test
  void theBrokersRetentionIsCopiedIfItDiffersFromTheDefault() {
    assertThat(wanted("retention.ms", "-1", ConfigSource.STATIC_BROKER_CONFIG))
        .isEqualTo(Map.of("retention.ms", "-1"));
    assertThat(wanted("retention.ms", "604800000", ConfigSource.DEFAULT_CONFIG)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "max.compaction.lag.ms, 2000",
    "min.cleanable.dirty.ratio, 0.01",
    "segment.ms, 100",
    "segment.bytes, 1073741824",
    "compression.type, gzip"
  })
  void theBrokersDefaultsForWhatIsKeptAreCopied(String key, String value) {
    Map<String, String> wanted = wanted(key, value, ConfigSource.STATIC_BROKER_CONFIG);

    assertThat(wanted).isEqualTo(Map.of(key, value));
    assertThat(CopiedConfigs.difference(wanted, wanted)).isNull();
    assertThat(CopiedConfigs.difference(wanted, Map.of())).startsWith(key).contains(value);
  }

  @ParameterizedTest
  @CsvSource({
    "retention.bytes, -2, -1",
    "segment.bytes, 14, 1048576",
    "min.cleanable.dirty.ratio, 0, 0.0",
    "cleanup.policy, 'compact, compact', compact",
    "cleanup.policy, '', ''"
  })
  void aValueThatKafkaAcceptsBecomesOneThatNodesStore(String key, String value, String stored) {
    assertThat(wanted(key, value, ConfigSource.DYNAMIC_TOPIC_CONFIG))
        .isEqualTo(Map.of(key, stored));
  }

  @Test
  void combinationsThatOnlyKafkaAcceptsKeepTheirEffect() {
    assertThat(
            CopiedConfigs.of(
                List.of(
                    entry("cleanup.policy", "compact", ConfigSource.DYNAMIC_TOPIC_CONFIG),
                    entry("local.retention.ms", "5", ConfigSource.DYNAMIC_TOPIC_CONFIG),
                    entry("min.compaction.lag.ms", "9", ConfigSource.DYNAMIC_TOPIC_CONFIG),
                    entry("max.compaction.lag.ms", "2", ConfigSource.STATIC_BROKER_CONFIG),
                    entry("segment.bytes", "1073741824", ConfigSource.DEFAULT_CONFIG))))
        .isEqualTo(
            Map.of(
                "cleanup.policy",
                "compact",
                "min.compaction.lag.ms",
                "9",
                "max.compaction.lag.ms",
                "9"));
  }

  @Test
  void aConfigWithoutAValueIsLeftOut() {
    assertThat(wanted("secret", null, ConfigSource.DYNAMIC_TOPIC_CONFIG)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"unknown config \"a.b.c\"", "a.b.c must be a number"})
  void aRejectionAppliesOnlyToTheKeyThatItNames(String message) {
    assertThat(List.of("a.b", "a.b.c", "b.c"))
        .filteredOn(key -> TopicCopier.isRejected(key, ErrorCode.INVALID_ARGUMENT, message))
        .containsExactly("a.b.c");
    assertThat(TopicCopier.isRejected("a.b.c", ErrorCode.INTERNAL, message)).isFalse();
  }

  private static Map<String, String> wanted(String key, String value, ConfigSource source) {
    return CopiedConfigs.of(List.of(entry(key, value, source)));
  }

  private static ConfigEntry entry(String key, String value, ConfigSource source) {
    return new ConfigEntry(
        key, value, source, false, false, List.of(), ConfigEntry.ConfigType.STRING, "");
  }
}

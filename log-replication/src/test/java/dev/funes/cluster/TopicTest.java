package dev.funes.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.log.LogSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TopicTest {
  @Test
  void aCompactedTopicHasSmallerSegmentsUnlessItSetsASize() {
    assertThat(settings(Map.of()).segmentBytes()).isEqualTo(256 << 20);
    assertThat(settings(Map.of("cleanup.policy", "compact")).segmentBytes()).isEqualTo(64 << 20);
    assertThat(settings(Map.of("cleanup.policy", "compact", "segment.bytes", "268435456")))
        .returns(256 << 20, LogSettings::segmentBytes);
  }

  @Test
  void retentionAppliesOnlyWithDelete() {
    assertThat(settings(Map.of("cleanup.policy", "compact", "retention.ms", "50000")))
        .returns(LogSettings.UNLIMITED, LogSettings::retentionMillis)
        .returns(LogSettings.SEGMENT_MILLIS_DEFAULT, LogSettings::segmentMillis);
    assertThat(settings(Map.of("cleanup.policy", "delete,compact", "retention.ms", "50000")))
        .returns(50_000L, LogSettings::retentionMillis)
        .returns(5_000L, LogSettings::segmentMillis);
  }

  @Test
  void theMaximumLagCapsTheSegmentAgeOfACompactedTopic() {
    assertThat(settings(Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "3000")))
        .returns(3_000L, LogSettings::segmentMillis);
    assertThat(settings(Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "1")))
        .returns(LogSettings.SEGMENT_MILLIS_MIN, LogSettings::segmentMillis);
    assertThat(settings(Map.of("max.compaction.lag.ms", "1"))).isEqualTo(settings(Map.of()));
  }

  @Test
  void theLocalRetentionCapsSegmentsOnlyWhereItTakesEffect() {
    Map<String, String> configs = Map.of("local.retention.ms", "0", "local.retention.bytes", "0");
    Topic topic = new Topic("prices", 1, 1, TopicConfigs.DEFAULT_SETTINGS, configs);

    assertThat(topic.partitionSettings()).isEqualTo(settings(Map.of()));
    assertThat(topic.tieredPartitionSettings())
        .returns(1 << 20, LogSettings::segmentBytes)
        .returns(60_000L, LogSettings::segmentMillis);
  }

  private static LogSettings settings(Map<String, String> configs) {
    LogSettings stored = TopicConfigs.override(TopicConfigs.DEFAULT_SETTINGS, configs);
    return new Topic("prices", 1, 1, stored, configs).partitionSettings();
  }
}

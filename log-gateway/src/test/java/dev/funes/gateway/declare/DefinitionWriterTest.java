package dev.funes.gateway.declare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class DefinitionWriterTest {
  private static final long DAY = 86_400_000;

  @Test
  void neitherTheDefaultRetentionNorTheFormerOneExpiresSavedMessages() {
    assertThat(altered("eu", 30 * DAY)).isEmpty();
    assertThat(altered("eu", DAY)).isEmpty();
    assertThat(altered("eu", 2 * DAY)).hasValue(2 * DAY);
    assertThat(altered("/", 30 * DAY)).isEmpty();
    assertThat(altered("/", DAY)).hasValue(DAY);
  }

  @Test
  void anExplicitRetentionKeepsItsMeaningFromOlderReleases() {
    assertThat(explicit("eu", 30 * DAY)).hasValue(30 * DAY);
    assertThat(explicit("eu", DAY)).isEmpty();
    assertThat(explicit("/", 30 * DAY)).isEmpty();
    assertThat(explicit("/", DAY)).hasValue(DAY);
  }

  private static OptionalLong explicit(String host, long retentionMillis) {
    return altered(host, retentionMillis, Map.of("retention.ms", Long.toString(retentionMillis)));
  }

  private static OptionalLong altered(String host, long retentionMillis) {
    return altered(host, retentionMillis, Map.of());
  }

  private static OptionalLong altered(
      String host, long retentionMillis, Map<String, String> configs) {
    var settings = new LogSettings(64 << 20, DAY, retentionMillis, 1 << 30);
    return DefinitionWriter.alteredRetentionMillis(
        new Topic(ResourceNames.exchangeTopic(host, "amq.topic"), 1, 1, settings, configs));
  }
}

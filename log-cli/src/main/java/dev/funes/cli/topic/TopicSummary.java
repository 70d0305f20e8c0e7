package dev.funes.cli.topic;

import dev.funes.client.TopicDetails;
import java.util.Set;

/** A topic's settings and configs as one line of text. */
final class TopicSummary {
  private static final Set<String> SHOWN_AS_SETTINGS =
      Set.of("retention.ms", "retention.bytes", "segment.bytes", "segment.ms");

  private TopicSummary() {}

  static String of(TopicDetails topic) {
    StringBuilder line = new StringBuilder(SettingOptions.describe(topic.info().settings()));
    topic
        .configs()
        .forEach(
            (key, value) -> {
              if (!SHOWN_AS_SETTINGS.contains(key)) {
                line.append(", ").append(key).append('=').append(value);
              }
            });
    if (!topic.configs().getOrDefault("cleanup.policy", "delete").contains("delete")) {
      line.append(" (cleanup.policy turns retention off)");
    }
    return line.toString();
  }
}

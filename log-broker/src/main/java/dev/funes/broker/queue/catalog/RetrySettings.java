package dev.funes.broker.queue.catalog;

import dev.funes.cluster.FeatureLevel;
import dev.funes.proto.v1.DelayedRetry;
import dev.funes.proto.v1.QueueSettings;
import java.util.Optional;

/** The defaults and limits of the settings that need {@link FeatureLevel#DELAYED_RETRIES}. */
final class RetrySettings {
  static final QueueSettings DEFAULTS =
      QueueSettings.newBuilder()
          .setUnlimitedNacks(false)
          .setDelayedRetry(DelayedRetry.DELAYED_RETRY_DISABLED)
          .setDelayedRetryMinMillis(0)
          .setDelayedRetryMaxMillis(0)
          .setDeadLettersMax(QueueRules.NO_LIMIT)
          .build();

  private RetrySettings() {}

  static void requireValid(QueueSettings settings) {
    if (settings.getDelayedRetry() == DelayedRetry.UNRECOGNIZED) {
      throw QueueRules.invalid(
          "delayed_retry", "delayed_retry " + settings.getDelayedRetryValue() + " is unknown");
    }
    QueueRules.requireDelay("delayed_retry_min_millis", settings.getDelayedRetryMinMillis());
    QueueRules.requireDelay("delayed_retry_max_millis", settings.getDelayedRetryMaxMillis());
    QueueRules.require(
        settings.getDelayedRetry() == DelayedRetry.DELAYED_RETRY_DISABLED
            || settings.getDelayedRetryMinMillis() > 0,
        "delayed_retry_min_millis",
        "be 1 or more if retries are delayed");
    QueueRules.requireLimit("dead_letters_max", settings.getDeadLettersMax(), 0);
  }

  /** Names one that does not have its default. */
  static Optional<String> firstUsed(QueueSettings settings) {
    return DEFAULTS.getAllFields().keySet().stream()
        .filter(QueueRules.toStored(settings)::hasField)
        .map(field -> field.getName())
        .findFirst();
  }
}

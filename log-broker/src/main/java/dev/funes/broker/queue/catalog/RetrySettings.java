package dev.funes.broker.queue.catalog;

import dev.funes.proto.v1.DelayedRetry;
import dev.funes.proto.v1.QueueSettings;

/** The defaults and limits of the settings for retries and the number of dead letters. */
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
}

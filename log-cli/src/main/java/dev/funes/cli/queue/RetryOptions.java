package dev.funes.cli.queue;

import dev.funes.broker.DelayedRetries;
import dev.funes.cli.common.DurationConverter;
import dev.funes.cli.format.TimeFormat;
import dev.funes.client.DelayedRetry;
import dev.funes.client.QueueSettings;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The settings of a queue for records that keep failing. */
final class RetryOptions {
  @Option(
      names = "--unlimited-nacks",
      negatable = true,
      description = "Do not count nacks towards --max-deliveries, as in RabbitMQ 4.3.")
  private @Nullable Boolean unlimitedNacks;

  @Option(
      names = "--delayed-retry",
      paramLabel = "WHICH",
      description =
          "Which requeued records wait: returned (nacked), failed (the others), all, or disabled, the default for a new queue.")
  private @Nullable String delayedRetry;

  @Option(
      names = "--delayed-retry-min",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "The wait of the first retry. Each further counted delivery adds as much.")
  private @Nullable Duration min;

  @Option(
      names = "--delayed-retry-max",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "The longest wait of a retry. Default for a new queue: 0s, which means --delayed-retry-min.")
  private @Nullable Duration max;

  @Option(
      names = "--max-dead-letters",
      paramLabel = "N",
      description =
          "Kept or unforwardable dead letters in a partition beyond which the first are dropped, or 'unlimited', the default for a new queue.")
  private @Nullable String deadLettersMax;

  QueueSettings settings() {
    QueueSettings settings = QueueSettings.DEFAULTS;
    if (unlimitedNacks != null) {
      settings = settings.withUnlimitedNacks(unlimitedNacks);
    }
    if (delayedRetry != null) {
      if (!DelayedRetries.NAMES.contains(delayedRetry)) {
        throw new IllegalArgumentException(
            "--delayed-retry: '%s' is not disabled, all, failed or returned"
                .formatted(delayedRetry));
      }
      settings =
          settings.withDelayedRetry(DelayedRetry.valueOf(delayedRetry.toUpperCase(Locale.ROOT)));
    }
    if (min != null) {
      settings = settings.withDelayedRetryMinMillis(min.toMillis());
    }
    if (max != null) {
      settings = settings.withDelayedRetryMaxMillis(max.toMillis());
    }
    return deadLettersMax == null
        ? settings
        : settings.withDeadLettersMax(
            QueueSettingOptions.limit("--max-dead-letters", deadLettersMax, Long.MAX_VALUE));
  }

  /** Adds the settings that are on, in the words of the options. */
  static void describe(QueueSettings settings, List<String> words) {
    if (Objects.equals(settings.unlimitedNacks(), true)) {
      words.add("unlimited-nacks");
    }
    DelayedRetry retry = settings.delayedRetry();
    if (retry != null && retry != DelayedRetry.DISABLED) {
      words.add("delayed-retry " + QueueJson.word(retry));
      addDuration(words, "delayed-retry-min", settings.delayedRetryMinMillis());
      addDuration(words, "delayed-retry-max", settings.delayedRetryMaxMillis());
    }
    if (Objects.requireNonNullElse(settings.deadLettersMax(), -1L) >= 0) {
      words.add("max-dead-letters " + settings.deadLettersMax());
    }
  }

  private static void addDuration(List<String> words, String option, @Nullable Long millis) {
    if (millis != null && millis > 0) {
      words.add(option + " " + TimeFormat.printDuration(millis));
    }
  }
}

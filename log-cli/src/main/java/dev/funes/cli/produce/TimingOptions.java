package dev.funes.cli.produce;

import dev.funes.cli.common.DurationConverter;
import dev.funes.client.ProducerRecord;
import dev.funes.client.QueueRecord;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that tell queues when to deliver a record. */
final class TimingOptions {
  @Option(
      names = "--delay",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Queues deliver each record this much later.")
  private @Nullable Duration delay;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Queues make each record a dead letter after this time, which includes --delay.")
  private @Nullable Duration timeToLive;

  @Option(
      names = "--priority",
      paramLabel = "N",
      description = "The priority in queues: 0 (the default) to 255.")
  private @Nullable Integer priority;

  void validate() {
    if (priority != null && (priority < 0 || priority > ProducerRecord.PRIORITY_MAX)) {
      throw new IllegalArgumentException("--priority must be 0 to " + ProducerRecord.PRIORITY_MAX);
    }
    if (delay != null && delay.compareTo(QueueRecord.DELAY_MAX) > 0) {
      throw new IllegalArgumentException("--delay must be at most 365d");
    }
    if (timeToLive != null && timeToLive.compareTo(delay == null ? Duration.ZERO : delay) <= 0) {
      throw new IllegalArgumentException(
          "--ttl must be greater than " + (delay == null ? "0" : "--delay"));
    }
  }

  ProducerRecord applyTo(ProducerRecord record) {
    ProducerRecord ranked = priority == null ? record : record.withPriority(priority);
    ProducerRecord delayed = delay == null ? ranked : ranked.withDelay(delay);
    return timeToLive == null ? delayed : delayed.withTimeToLive(timeToLive);
  }
}

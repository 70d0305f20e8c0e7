package dev.funes.cli.perf;

import dev.funes.cli.common.DurationConverter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The options that all load scenarios share: topic, size, duration and clients. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the command is called
final class LoadOptions {
  private static final Duration INTERVAL_MIN = Duration.ofMillis(100);
  private static final int CLIENTS_MAX = 1_000;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Parameters(
      arity = "0..1",
      paramLabel = "TOPIC",
      description =
          "Topic to use. It is created if it does not exist, and is kept after the run."
              + " Default: a temporary topic that is deleted after the run.")
  private @Nullable String topic;

  @Option(
      names = "--records",
      paramLabel = "N",
      description = "Stop after N records in total across all clients.")
  private @Nullable Long records;

  @Option(
      names = "--duration",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Stop after this time. Without --duration or --records, produce and e2e run for"
              + " 30s, and consume reads to the end of the topic.")
  private @Nullable Duration duration;

  @Option(
      names = "--warm-up",
      paramLabel = "DURATION",
      defaultValue = "10s",
      converter = DurationConverter.class,
      description = "Run the load for this long before measuring. Default: ${DEFAULT-VALUE}.")
  private Duration warmUp;

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "1",
      description = "Number of clients, each with its own connections. Default: ${DEFAULT-VALUE}.")
  private int clients;

  @Option(
      names = "--partitions",
      paramLabel = "N",
      defaultValue = "6",
      description = "Number of partitions if the topic is created. Default: ${DEFAULT-VALUE}.")
  private int partitions;

  @Option(
      names = "--replication-factor",
      paramLabel = "N",
      description =
          "Fail unless the topic has this replication factor, which the cluster"
              + " configuration sets. Default: no check.")
  private @Nullable Integer replicationFactor;

  @Option(
      names = "--interval",
      paramLabel = "DURATION",
      defaultValue = "1s",
      converter = DurationConverter.class,
      description =
          "Interval between progress lines on a terminal, and between the samples of --hist"
              + " and --plot. Default: ${DEFAULT-VALUE}.")
  private Duration interval;

  @Option(
      names = "--pid",
      split = ",",
      paramLabel = "PID",
      description =
          "Also measure the CPU time and memory of these local node processes. Separate the"
              + " IDs with commas.")
  private List<Long> pids = new ArrayList<>();

  @Option(names = "--keep", description = "Keep the temporary topic after the run.")
  private boolean keep;

  /** Validates the options without contacting the cluster. */
  void check() {
    require(records == null || duration == null, "use --records or --duration, not both");
    require(records == null || records > 0, "--records must be at least 1, was " + records);
    require(duration == null || duration.isPositive(), "--duration must be greater than 0");
    require(
        clients >= 1 && clients <= CLIENTS_MAX,
        "--clients: %d is not between 1 and %d".formatted(clients, CLIENTS_MAX));
    require(partitions >= 1, "--partitions must be at least 1, was " + partitions);
    require(
        interval.compareTo(INTERVAL_MIN) >= 0,
        "--interval must be at least " + INTERVAL_MIN.toMillis() + "ms");
  }

  /** Throws a usage error unless the condition holds. */
  void require(boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }

  @Nullable String topic() {
    return topic;
  }

  @Nullable Long records() {
    return records;
  }

  @Nullable Duration duration() {
    return duration;
  }

  Duration warmUp() {
    return warmUp;
  }

  int clients() {
    return clients;
  }

  int partitions() {
    return partitions;
  }

  @Nullable Integer replicationFactor() {
    return replicationFactor;
  }

  Duration interval() {
    return interval;
  }

  List<Long> pids() {
    return pids;
  }

  boolean keep() {
    return keep;
  }
}

package dev.funes.cli.cluster;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.SizeConverter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The rate limit of partition moves. */
final class MoveRateOption {
  @Option(
      names = "--rate",
      paramLabel = "SIZE",
      converter = SizeConverter.class,
      description =
          "Copy at most SIZE per second, plus what producers add to the partition. Default: the nodes' catch-up-bytes-per-second.")
  private @Nullable Long rate;

  boolean isGiven() {
    return rate != null;
  }

  /** Returns 0 for the default. */
  long bytesPerSecond() {
    if (rate != null && rate < 1) {
      throw new CommandFailure(ExitCode.USAGE, "--rate must be at least 1 byte, was " + rate);
    }
    return rate == null ? 0 : rate;
  }
}

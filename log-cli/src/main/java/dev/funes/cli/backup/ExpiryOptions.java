package dev.funes.cli.backup;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.DurationConverter;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.format.TimeFormat;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;

/** What a restore or recovery does about data that has become too old. */
final class ExpiryOptions {
  private static final Duration HOLD_MAX = Duration.ofDays(7);

  @Option(
      names = "--hold-expiry",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "For this long after the start, expire data by the time at which it was stored, so that"
              + " you can raise the limits of what has become too old. At most 7d.")
  private Duration hold = Duration.ZERO;

  void validate() {
    if (hold.isNegative() || hold.compareTo(HOLD_MAX) > 0) {
      throw StoreOptions.usage("--hold-expiry must be 0s to " + HOLD_MAX.toDays() + "d");
    }
  }

  Duration hold() {
    return hold;
  }

  void print(List<String> expired, PrintWriter out) {
    RecoveryReport.section(
        out,
        hold.isPositive()
            ? "Too old, and deleted at most %s after the start, unless you raise its limits"
                .formatted(TimeFormat.printDuration(hold.toMillis()))
            : "Too old, and deleted after the start",
        expired);
    out.flush();
  }

  void requireKept(List<String> expired, boolean allowsLoss) {
    if (!expired.isEmpty() && !hold.isPositive() && !allowsLoss) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "the cluster would delete data that has become too old, so nothing was changed; add --hold-expiry 1d to get time to raise its limits, or --allow-data-loss");
    }
  }
}

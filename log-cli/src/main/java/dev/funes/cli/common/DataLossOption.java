package dev.funes.cli.common;

import dev.funes.client.Impact;
import java.io.PrintWriter;
import picocli.CommandLine.Option;

/** {@code --allow-data-loss} of the commands that can delete records as a side effect. */
public final class DataLossOption {
  @Option(
      names = "--allow-data-loss",
      description = "Proceed even if this deletes records. See docs/guide/data-loss.md.")
  private boolean allowed;

  public boolean isAllowed() {
    return allowed;
  }

  /** Prints the impact, and then calls {@link #require}. */
  public void check(Impact impact, PrintWriter err) {
    ImpactPrinter.print(impact, err);
    require(impact);
  }

  /** Throws {@link CommandFailure} if records are at risk and the option was not given. */
  public void require(Impact impact) {
    if (impact.risksDataLoss() && !allowed) {
      boolean isCertain = impact.losses().stream().anyMatch(loss -> !loss.upperBound());
      throw new CommandFailure(
          ExitCode.USAGE,
          "this %s delete records, so nothing was changed; add --allow-data-loss to accept that"
              .formatted(isCertain ? "would" : "may"));
    }
  }
}

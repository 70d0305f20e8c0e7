package dev.funes.cli.transaction;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.TransactionInfo;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "abort",
    description = {
      "Abort an open transaction, so that consumers no longer wait for it.",
      "This has the same effect as its timeout: its records and offsets are discarded, and its"
          + " producer gets an error. A committed transaction cannot be aborted."
    },
    footer = {
      "%nExamples:",
      "  funes transaction abort billing-1",
      "  funes transaction abort billing-1 --number 42   # not a later transaction"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class AbortCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Parameters(paramLabel = "ID", description = "The transactional id.")
  private String id;

  @Option(
      names = "--number",
      paramLabel = "N",
      description = "Abort only the transaction with this number, as shown by list and describe.")
  private @Nullable Long number;

  @Override
  public Integer call() {
    if (number != null && number < 1) {
      throw new CommandFailure(ExitCode.USAGE, "--number must be at least 1, was " + number);
    }
    TransactionInfo aborted;
    try (Admin admin = connection.admin()) {
      aborted =
          number == null ? admin.transactions().abort(id) : admin.transactions().abort(id, number);
    }
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON -> JsonOut.print(out, json -> TransactionJson.write(aborted, json));
      case TABLE ->
          out.println(
              "aborted transaction %d of %s".formatted(aborted.number(), Terminal.printable(id)));
    }
    out.flush();
    return ExitCode.OK;
  }
}

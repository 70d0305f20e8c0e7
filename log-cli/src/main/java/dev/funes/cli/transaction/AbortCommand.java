package dev.funes.cli.transaction;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConfirmationPrompt;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DryRunOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.TransactionDetails;
import dev.funes.client.TransactionInfo;
import dev.funes.client.TransactionState;
import java.io.IOException;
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
      "  funes transaction abort billing-1 --number 42 --yes   # not a later transaction"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class AbortCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;
  @Mixin private DryRunOption dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  @Parameters(paramLabel = "ID", description = "The transactional id.")
  private String id;

  @Option(
      names = "--number",
      paramLabel = "N",
      description = "Abort only the transaction with this number, as shown by list and describe.")
  private @Nullable Long number;

  @Override
  public Integer call() throws IOException {
    if (number != null && number < 1) {
      throw new CommandFailure(ExitCode.USAGE, "--number must be at least 1, was " + number);
    }
    TransactionInfo aborted;
    try (Admin admin = connection.admin()) {
      if (dryRun.isSet()) {
        TransactionDetails open = open(admin);
        return dryRun.report(
            format.value(),
            "abort transaction %d of %s, which has written to the partitions %s"
                .formatted(open.info().number(), id, open.partitions()));
      }
      Long chosen = yes ? number : Long.valueOf(confirm(admin));
      aborted =
          chosen == null ? admin.transactions().abort(id) : admin.transactions().abort(id, chosen);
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

  /** Returns the number of the transaction, so that no later one is aborted. */
  private long confirm(Admin admin) throws IOException {
    long open = open(admin).info().number();
    String consequence =
        "This discards the records of transaction %d of '%s'."
            .formatted(open, Terminal.printable(id));
    if (!ConfirmationPrompt.ask(spec, "aborting a transaction", id, consequence)) {
      throw new CommandFailure(ExitCode.FAILED, "the name does not match; nothing was aborted");
    }
    return open;
  }

  private TransactionDetails open(Admin admin) {
    TransactionDetails latest = admin.transactions().describe(id);
    if (latest.info().state() != TransactionState.OPEN
        || (number != null && number != latest.info().number())) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "transactional id %s has no open transaction%s"
              .formatted(Terminal.printable(id), number == null ? "" : " " + number));
    }
    return latest;
  }
}

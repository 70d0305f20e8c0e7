package dev.funes.cli.transaction;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.client.Admin;
import dev.funes.client.TransactionDetails;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "describe",
    description = {
      "Show the latest transaction of a transactional id.",
      "Until the transaction is complete, this includes its partitions and consumer groups."
    },
    footer = {
      "%nExamples:",
      "  funes transaction describe billing-1",
      "  funes transaction describe billing-1 -f json | jq -r .state"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class TransactionDescribeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Parameters(paramLabel = "ID", description = "The transactional id.")
  private String id;

  @Override
  public Integer call() {
    TransactionDetails details;
    try (Admin admin = connection.admin()) {
      details = admin.transactions().describe(id);
    }
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON -> JsonOut.print(out, json -> TransactionJson.write(details, json));
      case TABLE -> TransactionTables.printDetails(details, out);
    }
    return ExitCode.OK;
  }
}

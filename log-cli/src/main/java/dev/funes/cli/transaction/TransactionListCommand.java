package dev.funes.cli.transaction;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DurationConverter;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.client.Admin;
import dev.funes.client.TransactionInfo;
import dev.funes.client.TransactionState;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "list",
    aliases = "ls",
    description = "List the transactional ids, each with its latest transaction.",
    footer = {
      "%nExamples:",
      "  funes transaction list",
      "  funes transaction list --open-for 30s     # these delay consumers",
      "  funes transaction list --state open -f json | jq -r .transactionalId"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class TransactionListCommand implements Callable<Integer> {
  /** The states that a user can ask for. */
  enum State {
    EMPTY,
    OPEN,
    COMMITTING,
    ABORTING,
    COMMITTED,
    ABORTED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Option(
      names = "--state",
      paramLabel = "STATE",
      split = ",",
      description = "List only these states, separated by commas: ${COMPLETION-CANDIDATES}.")
  private List<State> states = new ArrayList<>();

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "List only the ids that start with this text.")
  private String prefix = "";

  @Option(
      names = "--open-for",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "List only incomplete transactions that began at least this long ago.")
  private Duration openFor = Duration.ZERO;

  @Override
  public Integer call() {
    Set<TransactionState> wanted =
        states.stream()
            .map(each -> TransactionState.valueOf(each.name()))
            .collect(Collectors.toSet());
    List<TransactionInfo> transactions;
    try (Admin admin = connection.admin()) {
      transactions = admin.transactions().list(wanted, prefix, openFor);
    }
    if (spec.commandLine().getParseResult().hasMatchedOption("--open-for")) {
      // To the cluster, 0 means no filter.
      transactions = transactions.stream().filter(each -> each.openFor().isPresent()).toList();
    }
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON ->
          transactions.forEach(
              each -> JsonOut.print(out, json -> TransactionJson.write(each, json)));
      case TABLE -> TransactionTables.printList(transactions, out);
    }
    return ExitCode.OK;
  }
}

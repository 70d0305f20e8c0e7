package dev.funes.cli.cluster;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.format.SizeFormat;
import dev.funes.client.Admin;
import dev.funes.client.PartitionMove;
import java.io.PrintWriter;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "moves",
    description = {
      "List the unfinished moves of partitions between Raft groups.",
      "One move copies at a time. PROBLEM is why its last attempt failed; the cluster retries."
    },
    footer = {"%nExamples:", "  funes cluster moves"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class MovesCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    try (Admin admin = connection.admin()) {
      List<PartitionMove> moves = admin.partitionMoves().list();
      switch (format.value()) {
        case JSON -> JsonOut.print(out, json -> PartitionMovePrinter.write(moves, true, json));
        case TABLE -> print(moves, out);
      }
    }
    return ExitCode.OK;
  }

  private static void print(List<PartitionMove> moves, PrintWriter out) {
    if (moves.isEmpty()) {
      out.println("no partition is moving");
      out.flush();
      return;
    }
    TextTable table =
        new TextTable(
            "PARTITION", "FROM RAFT GROUP", "TO RAFT GROUP", "PHASE", "COPIED", "SIZE", "PROBLEM");
    for (PartitionMove move : moves) {
      table.row(
          PartitionMovePrinter.name(move),
          move.from(),
          move.to(),
          PartitionMovePrinter.phase(move),
          SizeFormat.print(move.copiedBytes()),
          PartitionMovePrinter.size(move),
          Objects.requireNonNullElse(move.problem(), "-"));
    }
    table.print(out);
  }
}

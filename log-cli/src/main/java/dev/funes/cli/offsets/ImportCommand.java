package dev.funes.cli.offsets;

import dev.funes.cli.common.ArgumentRules;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.InputFiles;
import dev.funes.cli.common.StandardStreams;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.format.BadInputException;
import dev.funes.cli.format.TypedBytes;
import dev.funes.client.Admin;
import dev.funes.client.OffsetCause;
import dev.funes.client.OffsetTarget;
import dev.funes.client.ResetResult;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "import",
    description = {
      "Set a consumer group's committed offsets from a file in a single reset.",
      "The input is JSON objects with topic, partition and offset, as printed by"
          + " 'offsets export', 'offsets at -f json' and 'offsets show -f json'. A null offset"
          + " deletes the committed offset.",
      "On a terminal, this is a dry run unless --yes is specified."
    },
    footer = {
      "%nExamples:",
      "  funes offsets import shipping offsets.json --dry-run",
      "  funes offsets import shipping offsets.json --yes",
      "  funes offsets at @2026-01-31 orders -f json | funes offsets import shipping --yes"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class ImportCommand implements Callable<Integer> {
  private static final String STDIN = "-";

  private final StandardStreams streams;

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(index = "0", paramLabel = "GROUP", description = "The consumer group.")
  private String group;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILE",
      converter = ArgumentRules.AnyBytes.class,
      defaultValue = STDIN,
      description = "Input file. Default: standard input.")
  private String file;

  @Mixin private ExactOption exact;
  @Mixin private ApplyOptions apply;
  @Mixin private FormatOption format;

  ImportCommand(StandardStreams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() throws IOException {
    boolean dryRun = apply.isDryRun();
    List<OffsetTarget> targets = read();
    ResetResult result;
    try (Admin admin = connection.admin()) {
      result = exact.move(admin, group, targets, OffsetCause.IMPORT, dryRun);
    }
    new OffsetChangePrinter(spec, group, result, dryRun).print(format.value(), Map.of());
    return ExitCode.OK;
  }

  private List<OffsetTarget> read() throws IOException {
    boolean fromStdin = file.equals(STDIN);
    if (fromStdin && Terminal.onBothEnds()) {
      throw new CommandFailure(
          ExitCode.USAGE, "missing FILE: specify a file or pipe the offsets to standard input");
    }
    String name = fromStdin ? "standard input" : file;
    try (InputStream in = fromStdin ? streams.in() : InputFiles.open(TypedBytes.path(file))) {
      List<OffsetTarget> targets = OffsetLines.read(in);
      if (targets.isEmpty()) {
        throw new CommandFailure(ExitCode.USAGE, name + " contains no offsets");
      }
      return targets;
    } catch (BadInputException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "line %d of %s: %s; nothing was changed".formatted(e.lineNumber(), name, e.getMessage()),
          "'funes offsets export GROUP' shows the expected format",
          e);
    }
  }
}

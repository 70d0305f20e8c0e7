package dev.funes.cli.offsets;

import dev.funes.cli.common.CheckedOutput;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Hints;
import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "export",
    description = "Export a consumer group's committed offsets as JSON for 'funes offsets import'.",
    footer = {
      "%nExamples:",
      "  funes offsets export shipping offsets.json",
      "  funes offsets export shipping --at @-1d",
      "  funes offsets export shipping | jq -c 'select(.topic == \"orders\")'"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class ExportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(index = "0", paramLabel = "GROUP", description = "The consumer group.")
  private String group;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILE",
      description = "Output file; an existing file is overwritten. Default: standard output.")
  private @Nullable Path file;

  @Option(
      names = "--at",
      paramLabel = "WHEN",
      defaultValue = "now",
      description =
          "Export the offsets as of this point: @timestamp, @-1h for an hour ago, a history"
              + " entry ID or bookmark:NAME. Default: now.")
  private String at;

  @Override
  public Integer call() throws IOException {
    HistoryMoment moment = HistoryMoment.parse(at, Clock.systemUTC());
    List<CommittedOffset> offsets;
    try (Admin admin = connection.admin()) {
      offsets = moment.offsets(admin, group);
      if (offsets.isEmpty()) {
        throw moment.at() == null
            ? new GroupQueries(admin, group).unknown()
            : new CommandFailure(
                ExitCode.NOT_FOUND,
                "group '%s' had no committed offsets at %s".formatted(group, at));
      }
    }
    Path target = file;
    if (target == null) {
      print(offsets, spec.commandLine().getOut());
    } else {
      StringWriter text = new StringWriter();
      print(offsets, new PrintWriter(text));
      CheckedOutput.writeFile(target, text.toString());
      Hints.say(
          spec,
          "funes offsets import "
              + Hints.quoted(group)
              + " "
              + Hints.quoted(String.valueOf(target)));
    }
    return ExitCode.OK;
  }

  private void print(List<CommittedOffset> offsets, PrintWriter out) {
    offsets.forEach(offset -> OffsetLines.print(group, offset.partition(), offset.offset(), out));
  }
}

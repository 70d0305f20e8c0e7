package dev.funes.cli.mirror;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.format.TimeFormat;
import dev.funes.client.Admin;
import dev.funes.client.MirrorInfo;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "status",
    description = {
      "Show what the copiers last reported about each mirror.",
      "The exit code is 10 unless all mirrors are being copied."
    },
    footer = {"%nExamples:", "  funes mirror status", "  funes mirror status -f json | jq .lag"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class MirrorStatusCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    try (Admin admin = connection.admin()) {
      List<MirrorInfo> mirrors = admin.mirrors().list();
      switch (format.value()) {
        case JSON -> mirrors.forEach(each -> JsonOut.print(out, json -> write(each, json)));
        case TABLE -> print(mirrors, out);
      }
      return mirrors.stream().allMatch(each -> each.state() == MirrorInfo.State.COPYING)
          ? ExitCode.OK
          : ExitCode.UNHEALTHY;
    }
  }

  static void print(List<MirrorInfo> mirrors, PrintWriter out) {
    TextTable table = new TextTable("TOPIC", "SOURCE", "STATE", "LAG", "STOPPED", "REPORTED");
    for (MirrorInfo each : mirrors) {
      table.row(
          each.topic(),
          Terminal.printable(each.source()),
          state(each),
          each.lag(),
          each.stoppedPartitions(),
          TimeFormat.printTimestamp(each.reported().toEpochMilli()));
    }
    table.print(out);
    mirrors.forEach(each ->
        each.errors()
            .forEach(error -> out.println(each.topic() + ", " + Terminal.printable(error))));
    out.flush();
  }

  private static void write(MirrorInfo mirror, JsonGenerator json) throws IOException {
    json.writeStringField("topic", mirror.topic());
    json.writeStringField("source", mirror.source());
    json.writeStringField("state", state(mirror));
    json.writeNumberField("lag", mirror.lag());
    json.writeNumberField("stoppedPartitions", mirror.stoppedPartitions());
    json.writeNumberField("reportedMillis", mirror.reported().toEpochMilli());
    json.writeFieldName("errors");
    json.writeArray(mirror.errors().toArray(String[]::new), 0, mirror.errors().size());
  }

  private static String state(MirrorInfo mirror) {
    return mirror.state().name().toLowerCase(Locale.ROOT);
  }
}

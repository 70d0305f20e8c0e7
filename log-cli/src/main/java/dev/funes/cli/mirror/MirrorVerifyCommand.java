package dev.funes.cli.mirror;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DurationConverter;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.TextTable;
import dev.funes.client.Admin;
import dev.funes.mirror.CheckReport;
import dev.funes.mirror.MirrorScope;
import dev.funes.mirror.MirrorTarget;
import dev.funes.mirror.Verification;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "verify",
    description = {
      "Compare the selected topics, groups, subjects and rules of the source with their copies.",
      "It compares every record, and may run beside the copier. The exit code is 1 if anything that the source had at the start is missing or different."
    },
    footer = {
      "%nExamples:",
      "  funes mirror verify --from-kafka kafka:9092",
      "  funes mirror verify --from-kafka kafka:9092 --topics orders -f json"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class MirrorVerifyCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private MirrorSourceOptions from;
  @Mixin private FormatOption format;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      defaultValue = "20s",
      description = "How long the copier may take to catch up. Default: ${DEFAULT-VALUE}.")
  private Duration wait;

  @Override
  public Integer call() throws IOException, InterruptedException {
    var progress = new CopyProgressPrinter(spec.commandLine().getErr());
    try (Admin admin = connection.admin();
        MirrorScope scope =
            from.open(connection, new MirrorTarget(connection.config().build(), admin))) {
      var verification = new Verification(scope, progress::notice, progress::add);
      CheckReport report = verification.run(wait);
      progress.clear();
      show(verification.results(), report.differences());
      report.remarks().forEach(progress::notice);
      report.summary(scope).forEach(progress::notice);
      return report.differences().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    } finally {
      progress.clear();
    }
  }

  private void show(List<Verification.Result> results, List<CheckReport.Entry> differences) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON -> {
        results.forEach(each -> JsonOut.print(out, json -> write(each, json)));
        differences.forEach(each -> JsonOut.print(out, json -> write(each, json)));
      }
      case TABLE -> {
        print(results, out);
        differences.forEach(each -> out.println(Terminal.printable(each.text())));
      }
    }
    out.flush();
  }

  private static void print(List<Verification.Result> results, PrintWriter out) {
    TextTable table = new TextTable("TOPIC", "PARTITION", "FROM", "TO", "EQUAL", "LAG", "RESULT");
    for (Verification.Result each : results) {
      table.row(
          each.partition().topic(),
          each.partition().partition(),
          each.from(),
          each.to(),
          each.equal(),
          each.lag(),
          Terminal.printable(Objects.requireNonNullElse(each.difference(), "same")));
    }
    table.print(out);
  }

  private static void write(Verification.Result result, JsonGenerator json) throws IOException {
    json.writeStringField("topic", result.partition().topic());
    json.writeNumberField("partition", result.partition().partition());
    json.writeNumberField("from", result.from());
    json.writeNumberField("to", result.to());
    json.writeNumberField("equal", result.equal());
    json.writeNumberField("lag", result.lag());
    json.writeNumberField("unchecked", 0); // Every record is compared.
    json.writeStringField("difference", result.difference());
  }

  private static void write(CheckReport.Entry entry, JsonGenerator json) throws IOException {
    json.writeStringField(entry.kind().label(), entry.item().name());
    json.writeStringField("difference", entry.item().detail());
  }
}

package dev.funes.cli.mirror;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.TextTable;
import dev.funes.client.Admin;
import dev.funes.mirror.KafkaSource;
import dev.funes.mirror.MirrorTarget;
import dev.funes.mirror.Verification;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "verify",
    description = {
      "Compare mirrors with their source, record by record.",
      "It compares the offsets that both sides retain, and may run beside the copier. The exit code is 1 if they differ."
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

  @Override
  public Integer call() throws IOException {
    var progress = new CopyProgressPrinter(spec.commandLine().getErr());
    List<Verification.Result> results = new ArrayList<>();
    try (KafkaSource source = from.open(connection);
        Admin admin = connection.admin()) {
      var target = new MirrorTarget(connection.config().build(), admin);
      try (var verification = new Verification(source, target, progress::add)) {
        from.mirrors(target).forEach(mirror -> results.addAll(verification.verify(mirror)));
      }
    } finally {
      progress.clear();
    }
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON -> results.forEach(each -> JsonOut.print(out, json -> write(each, json)));
      case TABLE -> print(results, out);
    }
    return results.stream().allMatch(each -> each.difference() == null)
        ? ExitCode.OK
        : ExitCode.FAILED;
  }

  private static void print(List<Verification.Result> results, PrintWriter out) {
    TextTable table = new TextTable("TOPIC", "PARTITION", "FROM", "TO", "EQUAL", "LAG", "RESULT");
    for (Verification.Result each : results) {
      String same =
          each.unchecked() == 0
              ? "same"
              : "same; compacted records not checked: " + each.unchecked();
      table.row(
          each.partition().topic(),
          each.partition().partition(),
          each.from(),
          each.to(),
          each.equal(),
          each.lag(),
          Objects.requireNonNullElse(each.difference(), same));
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
    json.writeNumberField("unchecked", result.unchecked());
    json.writeStringField("difference", result.difference());
  }
}

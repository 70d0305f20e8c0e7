package dev.funes.cli.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.EnumChoices;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.TextTable;
import dev.funes.client.Admin;
import dev.funes.client.SubjectInfo;
import dev.funes.client.SubjectVersion;
import java.io.IOException;
import java.io.PrintWriter;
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
    name = "list",
    aliases = "ls",
    description = {"List the subjects, or the versions of one subject."},
    footer = {
      "%nExamples:",
      "  funes schema list",
      "  funes schema list order --deleted",
      "  funes schema list -f json | jq -r .subject"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class SchemaListCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Parameters(arity = "0..1", paramLabel = "SUBJECT", description = "List this subject's versions.")
  private @Nullable String subject;

  @Option(names = "--deleted", description = "Include soft-deleted subjects and versions.")
  private boolean deleted;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    try (Admin admin = connection.admin()) {
      if (subject == null) {
        printSubjects(admin.schemas().list(deleted), out);
      } else {
        printVersions(admin.schemas().describe(subject, deleted).versions(), out);
      }
    }
    return ExitCode.OK;
  }

  private void printSubjects(List<SubjectInfo> subjects, PrintWriter out) {
    if (format.value() == OutputFormat.JSON) {
      subjects.forEach(each -> JsonOut.print(out, json -> write(each, json)));
      return;
    }
    TextTable table = new TextTable("SUBJECT", "TYPE", "LATEST", "ID", "COMPATIBILITY", "TOPICS");
    for (SubjectInfo each : subjects) {
      SubjectVersion latest = each.versions().getLast();
      table.row(
          Terminal.printable(each.name()),
          EnumChoices.word(each.type()),
          number(latest),
          latest.id(),
          EnumChoices.word(each.compatibility()),
          each.topics().isEmpty() ? "-" : String.join(" ", each.topics()));
    }
    table.print(out);
  }

  private void printVersions(List<SubjectVersion> versions, PrintWriter out) {
    if (format.value() == OutputFormat.JSON) {
      versions.forEach(each -> JsonOut.print(out, json -> write(each, json)));
      return;
    }
    TextTable table = new TextTable("VERSION", "ID");
    versions.forEach(each -> table.row(number(each), each.id()));
    table.print(out);
  }

  private static String number(SubjectVersion version) {
    return version.version() + (version.deleted() ? " (deleted)" : "");
  }

  private static void write(SubjectVersion version, JsonGenerator json) throws IOException {
    SchemaCommand.write(version, json);
    json.writeBooleanField("deleted", version.deleted());
  }

  private static void write(SubjectInfo subject, JsonGenerator json) throws IOException {
    write(subject.versions().getLast(), json);
    json.writeStringField("type", EnumChoices.word(subject.type()));
    json.writeNumberField("versionCount", subject.versionCount());
    json.writeStringField("compatibility", EnumChoices.word(subject.compatibility()));
    json.writeArrayFieldStart("topics");
    for (String topic : subject.topics()) {
      json.writeString(topic);
    }
    json.writeEndArray();
  }
}

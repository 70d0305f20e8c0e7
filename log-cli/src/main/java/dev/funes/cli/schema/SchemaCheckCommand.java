package dev.funes.cli.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.EnumChoices;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.Schema;
import dev.funes.client.SchemaCheck;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "check",
    description = {
      "Check whether a subject would accept a schema, and change nothing.",
      "Prints each breaking change, and exits with code 1 if there is one."
    },
    footer = {
      "%nExamples:",
      "  funes schema check order order.avsc",
      "  funes schema check order order.avsc --against 1 -f json"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class SchemaCheckCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;
  @Mixin private SchemaFile file;

  @Option(
      names = "--against",
      paramLabel = "VERSION",
      description = "Compare only with this version: a number, or latest.")
  private @Nullable String against;

  @Override
  public Integer call() throws IOException {
    Integer version = against == null ? null : SchemaCommand.version("--against", against);
    Schema schema = file.read(spec);
    SchemaCheck check;
    try (Admin admin = connection.admin()) {
      check =
          version == null
              ? admin.schemas().check(file.subject(), schema)
              : admin.schemas().check(file.subject(), version, schema);
    } catch (FunesException e) {
      throw file.explain(e, schema);
    }
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON -> JsonOut.print(out, json -> write(check, json));
      case TABLE -> {
        out.println(
            "%s with subject %s (compatibility: %s)"
                .formatted(
                    check.compatible() ? "compatible" : "incompatible",
                    Terminal.printable(file.subject()),
                    EnumChoices.word(check.compatibility())));
        check.problems().forEach(problem -> out.println("  " + Terminal.printable(problem)));
      }
    }
    return check.compatible() ? ExitCode.OK : ExitCode.FAILED;
  }

  private void write(SchemaCheck check, JsonGenerator json) throws IOException {
    json.writeStringField("subject", file.subject());
    json.writeBooleanField("compatible", check.compatible());
    json.writeStringField("compatibility", EnumChoices.word(check.compatibility()));
    json.writeArrayFieldStart("problems");
    for (String problem : check.problems()) {
      json.writeString(problem);
    }
    json.writeEndArray();
  }
}

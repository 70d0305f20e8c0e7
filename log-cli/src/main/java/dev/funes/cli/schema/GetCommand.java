package dev.funes.cli.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.EnumChoices;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.RegisteredSchema;
import dev.funes.client.Schema;
import dev.funes.client.SchemaReference;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "get",
    description = {"Print a schema.", "With -f json, also print its id, type and references."},
    footer = {
      "%nExamples:",
      "  funes schema get order",
      "  funes schema get order 2 -f json",
      "  funes schema get --id 7 > order.avsc"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class GetCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Parameters(index = "0", arity = "0..1", paramLabel = "SUBJECT", description = "The subject.")
  private @Nullable String subject;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "VERSION",
      description = "A version number. Default: latest.")
  private String version = "latest";

  @Option(names = "--id", paramLabel = "ID", description = "Print the schema with this id.")
  private @Nullable Integer id;

  @Override
  public Integer call() {
    int number = SchemaCommand.version("VERSION", version);
    if (subject != null && id == null) {
      try (Admin admin = connection.admin()) {
        RegisteredSchema found = admin.schemas().get(subject, number);
        print(found.schema(), json -> SchemaCommand.write(found.version(), json));
      }
    } else if (subject == null && id != null) {
      int wanted = id;
      try (Admin admin = connection.admin()) {
        print(admin.schemas().get(wanted), json -> json.writeNumberField("id", wanted));
      }
    } else {
      throw new ParameterException(spec.commandLine(), "use exactly one of SUBJECT and --id");
    }
    return ExitCode.OK;
  }

  private void print(Schema schema, JsonOut.Fields identity) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON ->
          JsonOut.print(
              out,
              json -> {
                identity.write(json);
                write(schema, json);
              });
      case TABLE -> {
        if (Terminal.onStandardOutput()) {
          schema
              .text()
              .lines()
              .forEach(line -> out.println(Terminal.printable(line.replace("\t", "    "))));
        } else {
          out.print(schema.text().endsWith("\n") ? schema.text() : schema.text() + "\n");
        }
      }
    }
  }

  private static void write(Schema schema, JsonGenerator json) throws IOException {
    json.writeStringField("type", EnumChoices.word(schema.type()));
    json.writeArrayFieldStart("references");
    for (SchemaReference reference : schema.references()) {
      json.writeStartObject();
      json.writeStringField("name", reference.name());
      json.writeStringField("subject", reference.subject());
      json.writeNumberField("version", reference.version());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeStringField("schema", schema.text());
  }
}

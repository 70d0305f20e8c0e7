package dev.funes.cli.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.CommandGroup;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.Terminal;
import dev.funes.client.SchemaAdmin;
import dev.funes.client.SubjectVersion;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** {@code funes schema}. */
@Command(
    name = "schema",
    description = "Register and inspect Avro, Protobuf, JSON and XML schemas.",
    subcommands = {
      RegisterCommand.class,
      SchemaListCommand.class,
      GetCommand.class,
      SchemaCheckCommand.class,
      CompatibilityCommand.class,
      SchemaModeCommand.class,
      SchemaDeleteCommand.class
    },
    footer = {
      "%nA subject is a named sequence of schema versions. See docs/guide/schemas.md.",
      "%nExamples:",
      "  funes schema register order order.avsc",
      "  funes topic create orders --schema order",
      "  funes schema list"
    })
public final class SchemaCommand extends CommandGroup {
  /** Parses a version number, or "latest". */
  static int version(String option, String text) {
    if (text.equals("latest")) {
      return SchemaAdmin.LATEST;
    }
    if (!text.matches("[1-9][0-9]{0,9}") || Long.parseLong(text) > Integer.MAX_VALUE) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "%s: '%s' is not a version: use a number from 1, or latest"
              .formatted(option, Terminal.printable(text)));
    }
    return Integer.parseInt(text);
  }

  static void write(SubjectVersion version, JsonGenerator json) throws IOException {
    json.writeStringField("subject", version.subject());
    json.writeNumberField("version", version.version());
    json.writeNumberField("id", version.id());
  }

  /** Prints a result as one line of text or one JSON object. */
  static void print(CommandSpec spec, FormatOption format, String line, JsonOut.Fields fields) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON -> JsonOut.print(out, fields);
      case TABLE -> out.println(Terminal.printable(line));
    }
  }
}

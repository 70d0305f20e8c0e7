package dev.funes.cli.schema;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.CommandFailures;
import dev.funes.cli.common.EnumChoices;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.InputFiles;
import dev.funes.cli.common.Invocation;
import dev.funes.cli.common.Terminal;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.Schema;
import dev.funes.client.SchemaAdmin;
import dev.funes.client.SchemaReference;
import dev.funes.client.SchemaType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The arguments of register and check: a subject, and a schema file with its type and references.
 */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the command is called
final class SchemaFile {
  /** The largest XSD of a node, in UTF-16. */
  private static final int FILE_BYTES_MAX = 8 << 20;

  private static final Map<String, SchemaType> EXTENSIONS =
      Map.of(
          "avsc",
          SchemaType.AVRO,
          "proto",
          SchemaType.PROTOBUF,
          "json",
          SchemaType.JSON,
          "xsd",
          SchemaType.XSD);

  @Parameters(index = "0", paramLabel = "SUBJECT", description = "The subject.")
  private String subject;

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "The schema. Use - for standard input.")
  private Path file;

  @Option(
      names = "--type",
      paramLabel = "TYPE",
      description =
          "avro, protobuf, json or xsd. Default: by the file's extension, which is .avsc, .proto, .json or .xsd.")
  private @Nullable String type;

  @Option(
      names = {"-r", "--reference"},
      paramLabel = "NAME=SUBJECT[@N]",
      description =
          "A registered schema that this one uses. NAME is the type name, import, $ref or schemaLocation in the file, and N is a version. Default for N: latest. Repeatable.")
  private List<String> references = new ArrayList<>();

  String subject() {
    return subject;
  }

  Schema read(CommandSpec spec) throws IOException {
    SchemaType chosen =
        type == null ? typeByExtension() : EnumChoices.parse("--type", type, SchemaType.class);
    List<SchemaReference> parsed = references.stream().map(SchemaFile::reference).toList();
    byte[] content;
    try (InputStream in =
        file.toString().equals("-") ? Invocation.of(spec).standardInput() : InputFiles.open(file)) {
      content = in.readNBytes(FILE_BYTES_MAX + 1);
    }
    if (content.length > FILE_BYTES_MAX) {
      throw new CommandFailure(
          ExitCode.USAGE, "the schema exceeds the limit of 1 MiB, or 4 MiB for an XSD");
    }
    Schema schema = Schema.ofFile(chosen, content);
    for (SchemaReference reference : parsed) {
      schema = schema.withReference(reference);
    }
    return schema;
  }

  /** Names the type that an invalid schema was read as, because a .json file may be Avro. */
  RuntimeException explain(FunesException failure, Schema schema) {
    if (failure.code() != ErrorCode.INVALID_SCHEMA) {
      return failure;
    }
    return new CommandFailure(
        ExitCode.FAILED,
        "invalid %s schema: %s"
            .formatted(
                EnumChoices.word(schema.type()), CommandFailures.explain(failure).getMessage()),
        type == null ? "the type follows from the file's extension; --type overrides it" : null,
        failure);
  }

  private SchemaType typeByExtension() {
    String name = file.toString();
    SchemaType found =
        EXTENSIONS.get(name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT));
    if (found == null) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "'%s' does not end in .avsc, .proto, .json or .xsd; add --type avro, protobuf, json or xsd"
              .formatted(Terminal.printable(name)));
    }
    return found;
  }

  private static SchemaReference reference(String text) {
    int equals = text.indexOf('=');
    if (equals < 1 || equals == text.length() - 1) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--reference: '%s' is not NAME=SUBJECT or NAME=SUBJECT@VERSION"
              .formatted(Terminal.printable(text)));
    }
    String name = text.substring(0, equals);
    int at = text.lastIndexOf('@');
    return at < equals
        ? new SchemaReference(name, text.substring(equals + 1), SchemaAdmin.LATEST)
        : new SchemaReference(
            name,
            text.substring(equals + 1, at),
            SchemaCommand.version("--reference", text.substring(at + 1)));
  }
}

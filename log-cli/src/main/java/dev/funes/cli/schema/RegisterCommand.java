package dev.funes.cli.schema;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.RegisteredSchema;
import dev.funes.client.Schema;
import dev.funes.client.SubjectVersion;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "register",
    description = {
      "Add a version to a subject.",
      "The schema must be compatible with the earlier versions. If the subject already has it, nothing changes."
    },
    footer = {
      "%nExamples:",
      "  funes schema register order order.avsc",
      "  funes schema register order order.proto -r money.proto=money@1",
      "  funes schema register order order.avsc --id 100042 --as-version 3",
      "  funes schema register order - --type json < order.txt"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class RegisterCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;
  @Mixin private SchemaFile file;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "Import the schema with this id. The subject's mode must be import.")
  private @Nullable Integer id;

  @Option(
      names = "--as-version",
      paramLabel = "N",
      description = "With --id: the number of the version. Default: the next one.")
  private @Nullable Integer number;

  @Override
  public Integer call() throws IOException {
    if (number != null && (id == null || number < 1)) {
      throw new ParameterException(
          spec.commandLine(), "--as-version needs --id and a number from 1");
    }
    Schema schema = file.read(spec);
    RegisteredSchema result;
    try (Admin admin = connection.admin()) {
      result =
          id == null
              ? admin.schemas().register(file.subject(), schema)
              : admin
                  .schemas()
                  .importSchema(file.subject(), number == null ? 0 : number, id, schema);
    } catch (FunesException e) {
      throw file.explain(e, schema);
    }
    SubjectVersion version = result.version();
    SchemaCommand.print(
        spec,
        format,
        "%s version %d of subject %s with id %d"
            .formatted(
                result.created() ? "registered" : "found existing",
                version.version(),
                version.subject(),
                version.id()),
        json -> {
          SchemaCommand.write(version, json);
          json.writeBooleanField("created", result.created());
        });
    return ExitCode.OK;
  }
}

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
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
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
      "  funes schema register order - --type json < order.txt"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class RegisterCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;
  @Mixin private SchemaFile file;

  @Override
  public Integer call() throws IOException {
    Schema schema = file.read(spec);
    RegisteredSchema result;
    try (Admin admin = connection.admin()) {
      result = admin.schemas().register(file.subject(), schema);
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

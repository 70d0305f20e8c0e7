package dev.funes.cli.schema;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.EnumChoices;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import dev.funes.client.RegistryMode;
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
    name = "mode",
    description = {"Show or set whether a subject, or the registry, accepts changes or imports."},
    footer = {
      "%nExamples:",
      "  funes schema mode order",
      "  funes schema mode order --set readonly",
      "  funes schema mode order --reset",
      "  funes schema mode --set import"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class SchemaModeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Parameters(
      arity = "0..1",
      paramLabel = "SUBJECT",
      description = "The subject, which need not exist yet. Omit it for the default mode.")
  private @Nullable String subject;

  @Option(
      names = "--set",
      paramLabel = "MODE",
      description = "readwrite, readonly, readonly-override or import.")
  private @Nullable String mode;

  @Option(
      names = "--reset",
      description = "Return the subject to the default mode, or the default mode to readwrite.")
  private boolean reset;

  @Option(names = "--force", description = "Allow the mode import although there are schemas.")
  private boolean force;

  @Override
  public Integer call() {
    if (reset && mode != null) {
      throw new ParameterException(spec.commandLine(), "use --set or --reset, not both");
    }
    if ("".equals(subject)) { // An unset shell variable must not change the default.
      throw new ParameterException(spec.commandLine(), "the subject is empty");
    }
    RegistryMode wanted =
        mode == null ? null : EnumChoices.parse("--set", mode, RegistryMode.class);
    String name = subject == null ? "" : subject;
    String current;
    try (Admin admin = connection.admin()) {
      current =
          EnumChoices.word(
              reset || wanted != null
                  ? admin.schemas().setMode(name, wanted, force)
                  : admin.schemas().mode(name));
    }
    SchemaCommand.print(
        spec,
        format,
        current,
        json -> {
          json.writeStringField("subject", subject);
          json.writeStringField("mode", current);
        });
    return ExitCode.OK;
  }
}

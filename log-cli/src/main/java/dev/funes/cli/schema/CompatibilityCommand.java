package dev.funes.cli.schema;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.EnumChoices;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import dev.funes.client.Compatibility;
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
    name = "compatibility",
    description = {"Show or set the compatibility mode of a subject, or the default mode."},
    footer = {
      "%nExamples:",
      "  funes schema compatibility order",
      "  funes schema compatibility order --set full-transitive",
      "  funes schema compatibility order --reset",
      "  funes schema compatibility --set none"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class CompatibilityCommand implements Callable<Integer> {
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
      description =
          "none, backward, forward, full, backward-transitive, forward-transitive or full-transitive.")
  private @Nullable String mode;

  @Option(
      names = "--reset",
      description = "Return the subject to the default mode, or the default mode to backward.")
  private boolean reset;

  @Override
  public Integer call() {
    if (reset && mode != null) {
      throw new ParameterException(spec.commandLine(), "use --set or --reset, not both");
    }
    if ("".equals(subject)) { // An unset shell variable must not change the default.
      throw new ParameterException(spec.commandLine(), "the subject is empty");
    }
    Compatibility wanted =
        mode == null ? null : EnumChoices.parse("--set", mode, Compatibility.class);
    String name = subject == null ? "" : subject;
    String current;
    try (Admin admin = connection.admin()) {
      current =
          EnumChoices.word(
              reset || wanted != null
                  ? admin.schemas().setCompatibility(name, wanted)
                  : admin.schemas().compatibility(name));
    }
    SchemaCommand.print(
        spec,
        format,
        current,
        json -> {
          json.writeStringField("subject", subject);
          json.writeStringField("compatibility", current);
        });
    return ExitCode.OK;
  }
}

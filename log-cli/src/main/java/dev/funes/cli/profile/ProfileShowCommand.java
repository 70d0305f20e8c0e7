package dev.funes.cli.profile;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ConnectionTarget;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.TextTable;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "show",
    description = {
      "Show the settings of a profile. Secrets are hidden.",
      "Without a name, show the settings that a command would use, and where each comes from."
    },
    footer = {"%nExamples:", "  funes profile show prod", "  funes profile show -s node-2:7070"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class ProfileShowCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Parameters(paramLabel = "NAME", arity = "0..1", description = "The profile's name.")
  private @Nullable String name;

  @Override
  public Integer call() {
    ConnectionTarget target =
        name == null
            ? connection.target()
            : ConnectionTarget.of(ProfileCommand.file(spec).read().get(name));
    PrintWriter out = spec.commandLine().getOut();
    TextTable table = new TextTable("SETTING", "VALUE", "SOURCE");
    target
        .values()
        .forEach(
            (setting, value) -> {
              String shown = setting.isSecret() ? "(hidden)" : value.text();
              String source = value.origin().replace(setting.key() + " of ", "");
              table.row(setting.key(), shown, source);
              if (format.value() == OutputFormat.JSON) {
                JsonOut.print(
                    out,
                    json -> {
                      json.writeStringField("setting", setting.key());
                      json.writeStringField("value", shown);
                      json.writeStringField("source", source);
                    });
              }
            });
    if (format.value() == OutputFormat.TABLE) {
      table.print(out);
    }
    return ExitCode.OK;
  }
}

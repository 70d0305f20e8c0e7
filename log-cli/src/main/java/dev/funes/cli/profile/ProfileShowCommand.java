package dev.funes.cli.profile;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ConnectionTarget;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.ProfileFile;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.login.Logins;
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
  private static final String HIDDEN = "(hidden)";

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Parameters(paramLabel = "NAME", arity = "0..1", description = "The profile's name.")
  private @Nullable String name;

  @Override
  public Integer call() {
    ProfileFile file = ProfileCommand.file(spec);
    ConnectionTarget target =
        name == null ? connection.target() : ConnectionTarget.of(name, file.read().get(name));
    TextTable table = new TextTable("SETTING", "VALUE", "SOURCE");
    target
        .values()
        .forEach((setting, value) ->
            show(
                table,
                setting.key(),
                setting.isSecret() ? HIDDEN : value.text(),
                value.origin().replace(setting.key() + " of ", "")));
    String loggedIn = Logins.usedBy(file, target);
    if (loggedIn != null) {
      show(table, "login", HIDDEN, "profile " + loggedIn);
    }
    if (format.value() == OutputFormat.TABLE) {
      table.print(spec.commandLine().getOut());
    }
    return ExitCode.OK;
  }

  private void show(TextTable table, String setting, String value, String source) {
    table.row(setting, value, source);
    if (format.value() == OutputFormat.JSON) {
      JsonOut.print(
          spec.commandLine().getOut(),
          json -> {
            json.writeStringField("setting", setting);
            json.writeStringField("value", value);
            json.writeStringField("source", source);
          });
    }
  }
}

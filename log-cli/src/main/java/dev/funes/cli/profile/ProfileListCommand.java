package dev.funes.cli.profile;

import dev.funes.cli.common.ConnectionSetting;
import dev.funes.cli.common.ConnectionSettings;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Hints;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.Profiles;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.login.Logins;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "list",
    aliases = "ls",
    description = "List the profiles, sorted by name.",
    footer = {"%nExamples:", "  funes profile list", "  funes profile list -f json"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class ProfileListCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private FormatOption format;

  @Override
  public Integer call() {
    Profiles profiles = ProfileCommand.file(spec).read();
    PrintWriter out = spec.commandLine().getOut();
    TextTable table = new TextTable("PROFILE", "DEFAULT", "SERVERS", "CREDENTIALS");
    profiles
        .byName()
        .forEach((name, profile) -> {
          boolean isDefault = name.equals(profiles.defaultName());
          String servers = String.valueOf(profile.get(ConnectionSetting.SERVER));
          table.row(name, isDefault ? "yes" : "no", servers, credentials(name, profile));
          if (format.value() == OutputFormat.JSON) {
            JsonOut.print(
                out,
                json -> {
                  json.writeStringField("name", name);
                  json.writeBooleanField("default", isDefault);
                  json.writeStringField("servers", servers);
                  json.writeStringField("credentials", credentials(name, profile));
                });
          }
        });
    if (format.value() == OutputFormat.TABLE) {
      table.print(out);
    }
    if (profiles.byName().isEmpty()) {
      Hints.say(spec, "funes profile set NAME --server HOST:PORT");
    }
    return ExitCode.OK;
  }

  private String credentials(String name, ConnectionSettings profile) {
    if (profile.get(ConnectionSetting.AUTH_USER) != null) {
      return "user " + profile.get(ConnectionSetting.AUTH_USER);
    }
    if (profile.hasAny(List.of(ConnectionSetting.AUTH_TOKEN, ConnectionSetting.AUTH_TOKEN_FILE))) {
      return "token";
    }
    if (profile.get(ConnectionSetting.TLS_CERT) != null) {
      return "certificate";
    }
    return Logins.exists(ProfileCommand.file(spec), name) ? "login" : "none";
  }
}

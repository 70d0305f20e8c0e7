package dev.funes.cli.profile;

import dev.funes.cli.console.CommandFailure;
import dev.funes.cli.console.Connection;
import dev.funes.cli.console.ExitCode;
import dev.funes.cli.console.Hints;
import dev.funes.cli.console.Invocation;
import dev.funes.cli.console.ProfileFile;
import dev.funes.cli.console.Profiles;
import dev.funes.cli.console.Secrets;
import dev.funes.cli.console.Setting;
import dev.funes.cli.console.Settings;
import dev.funes.cli.console.Target;
import dev.funes.cli.console.TargetConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "set",
    aliases = "add",
    description = {
      "Create a profile, or change the given settings of one.",
      "A new certificate, user or token file replaces the profile's previous credentials. Files"
          + " are not copied."
    },
    footer = {
      "%nExamples:",
      "  funes profile set prod -s node-1:7070 --tls-ca ca.pem --auth-user alice",
      "  funes profile set prod --save-password",
      "  funes profile set bob --from prod --tls-cert bob.pem --tls-key bob.key",
      "  funes profile set prod --unset auth-password"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class SetCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private Connection connection;

  @Parameters(paramLabel = "NAME", description = "The profile's name.")
  private String name;

  @Option(
      names = "--from",
      paramLabel = "PROFILE",
      description = "Copy the servers and the CA, but not the credentials, from another profile.")
  private @Nullable String from;

  @Option(
      names = "--save-password",
      description = "Store the user's password, read from a prompt or from standard input.")
  private boolean savePassword;

  @Option(
      names = "--unset",
      paramLabel = "SETTING",
      split = ",",
      description = "Remove settings, such as tls-ca or auth-password.")
  private List<String> unset = List.of();

  @Override
  public Integer call() throws IOException {
    ProfileFile file = ProfileCommand.file(spec);
    Map<Setting, String> checked = values(file.read(), null);
    String password = savePassword ? password(checked.get(Setting.AUTH_USER)) : null;
    Profiles saved = file.update(profiles -> profiles.with(name, values(profiles, password)));
    PrintWriter out = spec.commandLine().getOut();
    out.printf("saved profile %s in %s%n", name, file.path());
    out.flush();
    if (!name.equals(saved.defaultName())) {
      Hints.say(spec, "funes --profile %1$s topic list, or funes profile use %1$s".formatted(name));
    }
    return ExitCode.OK;
  }

  private Map<Setting, String> values(Profiles profiles, @Nullable String password) {
    Map<Setting, String> values = new EnumMap<>(Setting.class);
    if (profiles.byName().containsKey(name)) {
      values.putAll(profiles.get(name).values());
    }
    if (from != null) {
      Settings other = profiles.get(from);
      for (Setting setting : List.of(Setting.SERVER, Setting.TLS, Setting.TLS_CA)) {
        values.compute(setting, (_, _) -> other.get(setting));
      }
    }
    Settings given = connection.options();
    if (given.hasAny(Setting.IDENTITY)) {
      Setting.IDENTITY.forEach(values::remove);
    }
    if (given.hasAny(Setting.IDENTITY) || given.hasAny(Setting.PASSWORD) || password != null) {
      Setting.PASSWORD.forEach(values::remove);
    }
    unset.forEach(key -> values.remove(setting(key)));
    given.values().forEach((key, text) -> values.put(key, key.isFile() ? file(key, text) : text));
    if (password != null) {
      values.put(Setting.AUTH_PASSWORD, password);
    }
    if (!values.containsKey(Setting.SERVER)) {
      throw new CommandFailure(ExitCode.USAGE, "a profile needs --server or --from");
    }
    var _ = TargetConfig.withoutSecrets(Target.of(Settings.ofProfile(name, values)));
    return values;
  }

  private static Setting setting(String key) {
    return Setting.ofKey(key)
        .orElseThrow(
            () -> new CommandFailure(ExitCode.USAGE, "--unset: unknown setting '" + key + "'"));
  }

  private static String file(Setting setting, String name) {
    Path file = Path.of(name).toAbsolutePath();
    if (!Files.isRegularFile(file)) {
      throw new CommandFailure(ExitCode.NOT_FOUND, setting.option() + ": no such file");
    }
    return file.toString();
  }

  private String password(@Nullable String user) throws IOException {
    if (user == null) {
      throw new CommandFailure(ExitCode.USAGE, "--save-password needs a user; set --auth-user");
    }
    String typed = Secrets.prompt("Password of " + user + ": ");
    if ("".equals(typed)) {
      throw new CommandFailure(ExitCode.USAGE, "the password is empty");
    }
    return typed != null
        ? typed
        : Secrets.firstLine(Invocation.of(spec).standardInput(), "standard input");
  }
}

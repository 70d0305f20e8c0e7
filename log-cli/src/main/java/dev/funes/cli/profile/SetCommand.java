package dev.funes.cli.profile;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ConnectionSetting;
import dev.funes.cli.common.ConnectionSettings;
import dev.funes.cli.common.ConnectionTarget;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Hints;
import dev.funes.cli.common.Invocation;
import dev.funes.cli.common.ProfileFile;
import dev.funes.cli.common.Profiles;
import dev.funes.cli.common.SecretReader;
import dev.funes.cli.common.TargetConfig;
import dev.funes.cli.login.Logins;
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
  @Mixin private ConnectionOptions connection;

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
    Map<ConnectionSetting, String> checked = values(file.read(), null);
    String password = savePassword ? password(checked.get(ConnectionSetting.AUTH_USER)) : null;
    Profiles saved = file.update(profiles -> profiles.with(name, values(profiles, password)));
    if (saved.get(name).hasAny(ConnectionSetting.IDENTITY)) {
      Logins.endOrWarn(file, name, spec.commandLine().getErr());
    }
    PrintWriter out = spec.commandLine().getOut();
    out.printf("saved profile %s in %s%n", name, file.path());
    out.flush();
    if (!name.equals(saved.defaultName())) {
      Hints.say(spec, "funes --profile %1$s topic list, or funes profile use %1$s".formatted(name));
    }
    return ExitCode.OK;
  }

  private Map<ConnectionSetting, String> values(Profiles profiles, @Nullable String password) {
    Map<ConnectionSetting, String> values = new EnumMap<>(ConnectionSetting.class);
    if (profiles.byName().containsKey(name)) {
      values.putAll(profiles.get(name).values());
    }
    if (from != null) {
      ConnectionSettings other = profiles.get(from);
      for (ConnectionSetting setting :
          List.of(ConnectionSetting.SERVER, ConnectionSetting.TLS, ConnectionSetting.TLS_CA)) {
        values.compute(setting, (_, _) -> other.get(setting));
      }
    }
    ConnectionSettings given = connection.options();
    if (given.hasAny(ConnectionSetting.IDENTITY)) {
      ConnectionSetting.IDENTITY.forEach(values::remove);
    }
    if (given.hasAny(ConnectionSetting.IDENTITY)
        || given.hasAny(ConnectionSetting.PASSWORD)
        || password != null) {
      ConnectionSetting.PASSWORD.forEach(values::remove);
    }
    unset.forEach(key -> values.remove(setting(key)));
    given.values().forEach((key, text) -> values.put(key, key.isFile() ? file(key, text) : text));
    if (password != null) {
      values.put(ConnectionSetting.AUTH_PASSWORD, password);
    }
    if (!values.containsKey(ConnectionSetting.SERVER)) {
      throw new CommandFailure(ExitCode.USAGE, "a profile needs --server or --from");
    }
    var _ =
        TargetConfig.withoutSecrets(
            ConnectionTarget.of(ConnectionSettings.ofProfile(name, values)));
    return values;
  }

  private static ConnectionSetting setting(String key) {
    return ConnectionSetting.ofKey(key)
        .orElseThrow(
            () -> new CommandFailure(ExitCode.USAGE, "--unset: unknown setting '" + key + "'"));
  }

  private static String file(ConnectionSetting setting, String name) {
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
    String typed = SecretReader.prompt("Password of " + user + ": ");
    if ("".equals(typed)) {
      throw new CommandFailure(ExitCode.USAGE, "the password is empty");
    }
    return typed != null
        ? typed
        : SecretReader.firstLine(Invocation.of(spec).standardInput(), "standard input");
  }
}

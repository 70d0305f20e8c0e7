package dev.funes.cli.login;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ConnectionSetting;
import dev.funes.cli.common.ConnectionSettings;
import dev.funes.cli.common.ConnectionTarget;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Profiles;
import java.util.EnumMap;
import java.util.Map;

/**
 * The profile that a login goes into. It never replaces other credentials, or another cluster.
 *
 * @param servers those that the command was told to contact, which the profile includes
 */
record LoginProfile(String name, Map<ConnectionSetting, String> values, String servers) {
  private static final int NAME_LENGTH_MAX = 100;

  /** Chooses the named profile, or else the default one, or else one named after the host. */
  static LoginProfile choose(ConnectionOptions connection, Profiles profiles) {
    if (connection.options().hasAny(ConnectionSetting.IDENTITY)) {
      throw new CommandFailure(ExitCode.USAGE, "a login takes no user, token or certificate");
    }
    String named = connection.namedProfile();
    if ("".equals(named)) {
      throw new CommandFailure(
          ExitCode.USAGE, "a login needs a profile, so its name cannot be empty");
    }
    boolean isNew = named != null && !profiles.byName().containsKey(named);
    ConnectionTarget target = isNew ? connection.targetWithoutProfile() : connection.target();
    if (!target.hasServers()) {
      throw new CommandFailure(ExitCode.USAGE, "name the cluster with --server");
    }
    SavedLogin.Recipient wanted = SavedLogin.Recipient.of(target);
    String name = named != null ? named : target.profile();
    if (name == null || (named == null && profiles.get(name).hasAny(ConnectionSetting.IDENTITY))) {
      String host = wanted.addresses().getFirst().host().replaceAll("[^a-z0-9._-]", "-");
      name = host.substring(0, Math.min(host.length(), NAME_LENGTH_MAX));
    }
    Map<ConnectionSetting, String> values = new EnumMap<>(ConnectionSetting.class);
    if (profiles.byName().containsKey(name)) {
      values.putAll(profiles.get(name).values());
    }
    values.putIfAbsent(ConnectionSetting.SERVER, wanted.servers());
    if (!wanted.ca().isEmpty()) {
      values.put(ConnectionSetting.TLS_CA, wanted.ca());
    } else if (!values.containsKey(ConnectionSetting.TLS_CA)) {
      values.put(ConnectionSetting.TLS, "true");
    }
    LoginProfile profile = new LoginProfile(name, values, wanted.servers());
    var _ = profile.addTo(profiles);
    return profile;
  }

  /** The profile becomes the default if there is none. */
  Profiles addTo(Profiles profiles) {
    ConnectionSettings present = profiles.byName().get(name);
    if (present != null) {
      if (present.hasAny(ConnectionSetting.IDENTITY)) {
        throw taken("has other credentials");
      }
      if (!SavedLogin.Recipient.of(ConnectionTarget.of(present))
          .addresses()
          .containsAll(SavedLogin.Recipient.of(contacted()).addresses())) {
        throw taken("has other servers");
      }
    }
    Profiles changed = profiles.with(name, values);
    return changed.defaultName() == null ? changed.withDefault(name) : changed;
  }

  SavedLogin.Recipient recipient() {
    return SavedLogin.Recipient.of(ConnectionTarget.of(ConnectionSettings.ofProfile(name, values)));
  }

  ConnectionTarget contacted() {
    Map<ConnectionSetting, String> narrowed = new EnumMap<>(values);
    narrowed.put(ConnectionSetting.SERVER, servers);
    return ConnectionTarget.of(ConnectionSettings.ofProfile(name, narrowed));
  }

  private CommandFailure taken(String reason) {
    return new CommandFailure(
        ExitCode.CONFLICT,
        "profile '%s' %s; name a new one with --profile and --server".formatted(name, reason));
  }
}

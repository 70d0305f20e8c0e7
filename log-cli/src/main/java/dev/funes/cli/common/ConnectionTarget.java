package dev.funes.cli.common;

import dev.funes.client.ServerAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The settings that a command connects with, chosen from its options, the environment and a
 * profile, in that order. A profile is only ever used with its own servers. It reads no secret and
 * no certificate.
 */
public final class ConnectionTarget {
  public static final String PROFILE_VARIABLE = "FUNES_PROFILE";

  private static final String DEFAULT_SERVER = "localhost:7070";

  /** A setting's value and where it came from. */
  public record Value(String text, String origin) {
    /** Omits the text, which can be a secret. */
    @Override
    public String toString() {
      return origin;
    }
  }

  private final Map<ConnectionSetting, Value> values = new EnumMap<>(ConnectionSetting.class);
  private final List<ConnectionSettings> sources;
  private final @Nullable String profile;

  private ConnectionTarget(List<ConnectionSettings> sources) {
    this(sources, null);
  }

  private ConnectionTarget(List<ConnectionSettings> sources, @Nullable String profile) {
    this.sources = sources;
    this.profile = profile;
    values.put(ConnectionSetting.SERVER, new Value(DEFAULT_SERVER, "default"));
    take(List.of(ConnectionSetting.SERVER), sources);
    take(List.of(ConnectionSetting.TLS), sources);
    take(List.of(ConnectionSetting.TLS_CA), sources);
    take(ConnectionSetting.IDENTITY, sources);
    takePassword();
    validate();
  }

  /** Returns the settings of one profile, whatever the options and the environment say. */
  public static ConnectionTarget of(ConnectionSettings profile) {
    return new ConnectionTarget(List.of(profile));
  }

  /** Like the other method, for a saved profile, which may have a login. */
  public static ConnectionTarget of(String name, ConnectionSettings profile) {
    return new ConnectionTarget(List.of(profile), name);
  }

  /**
   * @param profileOption the value of {@code --profile}; empty for no profile, null if not given
   */
  static ConnectionTarget of(
      ConnectionSettings options, @Nullable String profileOption, Map<String, String> environment) {
    ConnectionSettings variables = ConnectionSettings.ofEnvironment(environment);
    String named = profileOption != null ? profileOption : environment.get(PROFILE_VARIABLE);
    Profiles profiles = "".equals(named) ? Profiles.NONE : ProfileFile.of(environment).read();
    String name = named != null ? named : profiles.defaultName();
    if (name == null || name.isEmpty()) {
      return new ConnectionTarget(List.of(options, variables));
    }
    ConnectionSettings profile = profiles.get(name);
    List<ConnectionSettings> sources = new ArrayList<>(List.of(options, variables, profile));
    if (profileOption != null) {
      sources.remove(variables);
      if (options.get(ConnectionSetting.AUTH_USER) != null
          || profile.get(ConnectionSetting.AUTH_USER) != null) {
        sources.add(passwordOf(variables, userOf(options, profile)));
      }
    }
    Optional<ServerAddress> foreign = foreignServer(sources, profile);
    if (foreign.isEmpty()) {
      return new ConnectionTarget(sources, name);
    }
    if (named == null) {
      return new ConnectionTarget(List.of(options, variables));
    }
    throw new CommandFailure(
        ExitCode.USAGE,
        "%s is not a server of profile '%s', which has %s"
            .formatted(foreign.get(), name, profile.get(ConnectionSetting.SERVER)),
        "add it with 'funes profile set', or connect without a profile with --profile ''",
        null);
  }

  public Map<ConnectionSetting, Value> values() {
    return Collections.unmodifiableMap(values);
  }

  /** The name of the profile that applies; null if none does. */
  public @Nullable String profile() {
    return profile;
  }

  /** False if the servers are only the default. */
  public boolean hasServers() {
    return sources.stream().anyMatch(source -> source.get(ConnectionSetting.SERVER) != null);
  }

  public boolean hasCredentials() {
    return ConnectionSetting.IDENTITY.stream().anyMatch(values::containsKey);
  }

  public ConnectionTarget withoutCredentials() {
    var kept = List.of(ConnectionSetting.SERVER, ConnectionSetting.TLS, ConnectionSetting.TLS_CA);
    return new ConnectionTarget(
        sources.stream().map(source -> source.only(kept)).toList(), profile);
  }

  public @Nullable String get(ConnectionSetting setting) {
    Value value = values.get(setting);
    return value == null ? null : value.text();
  }

  String origin(ConnectionSetting setting) {
    return Objects.requireNonNull(values.get(setting)).origin();
  }

  List<ServerAddress> servers() {
    return parse(Objects.requireNonNull(get(ConnectionSetting.SERVER)));
  }

  private static List<ServerAddress> parse(String servers) {
    try {
      return ServerAddress.parseAll(servers);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, "--" + e.getMessage(), null, e);
    }
  }

  private static Optional<ServerAddress> foreignServer(
      List<ConnectionSettings> sources, ConnectionSettings profile) {
    List<ServerAddress> own = serversOf(List.of(profile));
    return serversOf(sources).stream().filter(server -> !own.contains(server)).findFirst();
  }

  private static List<ServerAddress> serversOf(List<ConnectionSettings> sources) {
    return parse(
        sources.stream()
            .map(source -> source.get(ConnectionSetting.SERVER))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(DEFAULT_SERVER)
            .toLowerCase(Locale.ROOT));
  }

  private static @Nullable String userOf(ConnectionSettings options, ConnectionSettings profile) {
    return (options.hasAny(ConnectionSetting.IDENTITY) ? options : profile)
        .get(ConnectionSetting.AUTH_USER);
  }

  /** A source that names another user does not supply the password. */
  private static ConnectionSettings passwordOf(ConnectionSettings source, @Nullable String user) {
    String own = source.get(ConnectionSetting.AUTH_USER);
    boolean applies = user != null && (own == null || own.equals(user));
    return source.only(applies ? ConnectionSetting.PASSWORD : List.of());
  }

  /** Takes a group of settings from the first source that has any of them. */
  private void take(List<ConnectionSetting> group, List<ConnectionSettings> from) {
    from.stream()
        .filter(source -> source.hasAny(group))
        .findFirst()
        .ifPresent(source ->
            source
                .only(group)
                .values()
                .forEach((key, text) -> values.put(key, new Value(text, source.origin(key)))));
  }

  private void takePassword() {
    String user = get(ConnectionSetting.AUTH_USER);
    take(
        ConnectionSetting.PASSWORD,
        sources.stream().map(source -> passwordOf(source, user)).toList());
    // Ignoring such a password would run the command under an identity that was not meant.
    for (ConnectionSettings source : sources) {
      for (ConnectionSetting setting : ConnectionSetting.PASSWORD) {
        if (user == null
            && source.get(setting) != null
            && source.get(ConnectionSetting.AUTH_USER) == null) {
          throw usage(source.origin(setting) + " needs a user; set --auth-user");
        }
      }
      if (source.hasAny(ConnectionSetting.IDENTITY)) {
        return;
      }
    }
  }

  private void validate() {
    String tls = get(ConnectionSetting.TLS);
    if (tls != null && !tls.matches("true|false")) {
      throw usage(origin(ConnectionSetting.TLS) + " must be true or false");
    }
    if (values.containsKey(ConnectionSetting.TLS_KEY)
        && !values.containsKey(ConnectionSetting.TLS_CERT)) {
      throw usage(origin(ConnectionSetting.TLS_KEY) + " needs a certificate; set --tls-cert");
    }
    requireAtMostOne(
        List.of(
            ConnectionSetting.AUTH_USER,
            ConnectionSetting.AUTH_TOKEN_FILE,
            ConnectionSetting.AUTH_TOKEN));
    requireAtMostOne(ConnectionSetting.PASSWORD);
  }

  private void requireAtMostOne(List<ConnectionSetting> settings) {
    List<String> given = settings.stream().filter(values::containsKey).map(this::origin).toList();
    if (given.size() > 1) {
      throw usage(String.join(" and ", given) + " are mutually exclusive");
    }
  }

  private static CommandFailure usage(String message) {
    return new CommandFailure(ExitCode.USAGE, message);
  }
}

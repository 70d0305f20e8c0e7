package dev.funes.cli.console;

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
public final class Target {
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

  private final Map<Setting, Value> values = new EnumMap<>(Setting.class);
  private final List<Settings> sources;

  private Target(List<Settings> sources) {
    this.sources = sources;
    values.put(Setting.SERVER, new Value(DEFAULT_SERVER, "default"));
    take(List.of(Setting.SERVER), sources);
    take(List.of(Setting.TLS), sources);
    take(List.of(Setting.TLS_CA), sources);
    take(Setting.IDENTITY, sources);
    takePassword();
    validate();
  }

  /** Returns the settings of one profile, whatever the options and the environment say. */
  public static Target of(Settings profile) {
    return new Target(List.of(profile));
  }

  /**
   * @param profileOption the value of {@code --profile}; empty for no profile, null if not given
   */
  static Target of(
      Settings options, @Nullable String profileOption, Map<String, String> environment) {
    Settings variables = Settings.ofEnvironment(environment);
    String named = profileOption != null ? profileOption : environment.get(PROFILE_VARIABLE);
    Profiles profiles = "".equals(named) ? Profiles.NONE : ProfileFile.of(environment).read();
    String name = named != null ? named : profiles.defaultName();
    if (name == null || name.isEmpty()) {
      return new Target(List.of(options, variables));
    }
    Settings profile = profiles.get(name);
    List<Settings> sources = new ArrayList<>(List.of(options, variables, profile));
    if (profileOption != null) {
      sources.remove(variables);
      if (options.get(Setting.AUTH_USER) != null || profile.get(Setting.AUTH_USER) != null) {
        sources.add(passwordOf(variables, userOf(options, profile)));
      }
    }
    Optional<ServerAddress> foreign = foreignServer(sources, profile);
    if (foreign.isEmpty()) {
      return new Target(sources);
    }
    if (named == null) {
      return new Target(List.of(options, variables));
    }
    throw new CommandFailure(
        ExitCode.USAGE,
        "%s is not a server of profile '%s', which has %s"
            .formatted(foreign.get(), name, profile.get(Setting.SERVER)),
        "add it with 'funes profile set', or connect without a profile with --profile ''",
        null);
  }

  public Map<Setting, Value> values() {
    return Collections.unmodifiableMap(values);
  }

  @Nullable String get(Setting setting) {
    Value value = values.get(setting);
    return value == null ? null : value.text();
  }

  String origin(Setting setting) {
    return Objects.requireNonNull(values.get(setting)).origin();
  }

  List<ServerAddress> servers() {
    return parse(Objects.requireNonNull(get(Setting.SERVER)));
  }

  private static List<ServerAddress> parse(String servers) {
    try {
      return ServerAddress.parseAll(servers);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, "--" + e.getMessage(), null, e);
    }
  }

  private static Optional<ServerAddress> foreignServer(List<Settings> sources, Settings profile) {
    List<ServerAddress> own = serversOf(List.of(profile));
    return serversOf(sources).stream().filter(server -> !own.contains(server)).findFirst();
  }

  private static List<ServerAddress> serversOf(List<Settings> sources) {
    return parse(
        sources.stream()
            .map(source -> source.get(Setting.SERVER))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(DEFAULT_SERVER)
            .toLowerCase(Locale.ROOT));
  }

  private static @Nullable String userOf(Settings options, Settings profile) {
    return (options.hasAny(Setting.IDENTITY) ? options : profile).get(Setting.AUTH_USER);
  }

  /** A source that names another user does not supply the password. */
  private static Settings passwordOf(Settings source, @Nullable String user) {
    String own = source.get(Setting.AUTH_USER);
    boolean applies = user != null && (own == null || own.equals(user));
    return source.only(applies ? Setting.PASSWORD : List.of());
  }

  /** Takes a group of settings from the first source that has any of them. */
  private void take(List<Setting> group, List<Settings> from) {
    from.stream()
        .filter(source -> source.hasAny(group))
        .findFirst()
        .ifPresent(
            source ->
                source
                    .only(group)
                    .values()
                    .forEach((key, text) -> values.put(key, new Value(text, source.origin(key)))));
  }

  private void takePassword() {
    String user = get(Setting.AUTH_USER);
    take(Setting.PASSWORD, sources.stream().map(source -> passwordOf(source, user)).toList());
    // Ignoring such a password would run the command under an identity that was not meant.
    for (Settings source : sources) {
      for (Setting setting : Setting.PASSWORD) {
        if (user == null && source.get(setting) != null && source.get(Setting.AUTH_USER) == null) {
          throw usage(source.origin(setting) + " needs a user; set --auth-user");
        }
      }
      if (source.hasAny(Setting.IDENTITY)) {
        return;
      }
    }
  }

  private void validate() {
    String tls = get(Setting.TLS);
    if (tls != null && !tls.matches("true|false")) {
      throw usage(origin(Setting.TLS) + " must be true or false");
    }
    if (values.containsKey(Setting.TLS_KEY) && !values.containsKey(Setting.TLS_CERT)) {
      throw usage(origin(Setting.TLS_KEY) + " needs a certificate; set --tls-cert");
    }
    requireAtMostOne(List.of(Setting.AUTH_USER, Setting.AUTH_TOKEN_FILE, Setting.AUTH_TOKEN));
    requireAtMostOne(Setting.PASSWORD);
  }

  private void requireAtMostOne(List<Setting> settings) {
    List<String> given = settings.stream().filter(values::containsKey).map(this::origin).toList();
    if (given.size() > 1) {
      throw usage(String.join(" and ", given) + " are mutually exclusive");
    }
  }

  private static CommandFailure usage(String message) {
    return new CommandFailure(ExitCode.USAGE, message);
  }
}

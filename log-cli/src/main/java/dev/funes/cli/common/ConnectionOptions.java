package dev.funes.cli.common;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options that say where the cluster is and how to connect to it. They may come before or after
 * the command and its subcommand; the last one wins.
 */
@SuppressWarnings("NullAway.Init") // picocli sets the specification
public final class ConnectionOptions {
  /** The request timeout if {@code --timeout} is not given. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

  @Spec private CommandSpec spec;

  @Option(
      names = {"-s", "--server"},
      paramLabel = "HOST:PORT",
      description =
          "Comma-separated node addresses; one is enough. Default: FUNES_SERVER if set,"
              + " otherwise the profile's servers or localhost:7070.")
  @SuppressWarnings("UnusedVariable") // read by option name
  private @Nullable String servers;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "How long to wait for a response, such as 500ms or 30s. Default: 10s.")
  @SuppressWarnings("UnusedVariable") // read by option name
  private @Nullable Duration timeout;

  @Mixin
  @SuppressWarnings("UnusedVariable") // read by option name
  private SecurityOptions security;

  private @Nullable WaitMessages waiting;
  private @Nullable ClientConfig resolved;

  /**
   * A configuration for these nodes, for the command to complete and open with {@link #waiting}.
   */
  public synchronized ClientConfig.Builder config() {
    silenceLibraries();
    if (resolved == null) { // Only once, because it can prompt for a password.
      resolved = TargetConfig.of(target(), Invocation.of(spec));
    }
    return resolved.toBuilder().requestTimeout(timeout(DEFAULT_TIMEOUT));
  }

  /** Like {@link #config}, for another target, whose credentials and login are not used. */
  public ClientConfig.Builder configWithoutCredentials(ConnectionTarget target) {
    silenceLibraries();
    return TargetConfig.withoutSecrets(target.withoutCredentials())
        .requestTimeout(timeout(DEFAULT_TIMEOUT));
  }

  /** The client's libraries would log connection failures that are retried anyway. */
  private static void silenceLibraries() {
    Logger.getLogger("").setLevel(Level.OFF);
  }

  /** Returns the listener that prints what this command and its clients are waiting for. */
  public synchronized WaitMessages waiting() {
    if (waiting == null) {
      waiting = new WaitMessages(spec.commandLine().getErr());
    }
    return waiting;
  }

  /** Opens an admin client; the caller closes it. */
  public Admin admin() {
    return Admin.open(config().build(), waiting());
  }

  /** Returns the value of {@code --timeout}, or the given default. */
  public Duration timeout(Duration absent) {
    Duration given = Objects.requireNonNullElse(given("--timeout", Duration.class), absent);
    if (given.isZero()) {
      throw new CommandFailure(ExitCode.USAGE, "--timeout: must be greater than 0");
    }
    return given;
  }

  /** The connection settings that were given as options. */
  public ConnectionSettings options() {
    Map<ConnectionSetting, String> values = new EnumMap<>(ConnectionSetting.class);
    for (ConnectionSetting setting : ConnectionSetting.values()) {
      Object value = setting.isSecret() ? null : given(setting.option(), Object.class);
      if (value != null) {
        values.put(setting, value.toString());
      }
    }
    return ConnectionSettings.ofOptions(values);
  }

  /** The settings that apply, from the options, the environment and a profile. */
  public ConnectionTarget target() {
    return ConnectionTarget.of(
        options(), given("--profile", String.class), Invocation.of(spec).environment());
  }

  /** The settings that the options and the environment give. */
  public ConnectionTarget targetWithoutProfile() {
    return ConnectionTarget.of(options(), "", Invocation.of(spec).environment());
  }

  /** The value of {@code --profile} or its variable; null if neither is set. */
  public @Nullable String namedProfile() {
    String option = given("--profile", String.class);
    return option != null
        ? option
        : Invocation.of(spec).environment().get(ConnectionTarget.PROFILE_VARIABLE);
  }

  /** The value of an option, which may also have been given before the command. */
  private <T> @Nullable T given(String option, Class<T> type) {
    for (CommandLine level = spec.commandLine(); level != null; level = level.getParent()) {
      Object value = level.getCommandSpec().findOption(option).getValue();
      if (value != null) {
        return type.cast(value);
      }
    }
    return null;
  }
}

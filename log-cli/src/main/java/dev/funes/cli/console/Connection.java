package dev.funes.cli.console;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ServerAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options that say where the cluster is. They may come before or after the command and its
 * subcommand; the last one wins.
 */
@SuppressWarnings("NullAway.Init") // picocli sets the specification
public final class Connection {
  /** How long a request may take when the user does not say. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

  @Spec private CommandSpec spec;

  @Option(
      names = {"-s", "--server"},
      paramLabel = "HOST:PORT",
      description =
          "Comma-separated node addresses; one is enough. Default: FUNES_SERVER if set,"
              + " otherwise localhost:7070.")
  private @Nullable String servers;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "How long to wait for a response, such as 500ms or 30s. Default: 10s.")
  private @Nullable Duration timeout;

  private @Nullable Waiting waiting;

  /**
   * A configuration for these nodes, for the command to complete and open with {@link #waiting}.
   */
  public ClientConfig.Builder config() {
    // The client's libraries would tell users of connections that are tried again anyway.
    Logger.getLogger("").setLevel(Level.OFF);
    return ClientConfig.builder().servers(addresses()).requestTimeout(timeout(DEFAULT_TIMEOUT));
  }

  /** Where this command and its clients report what they are waiting for. */
  public synchronized Waiting waiting() {
    if (waiting == null) {
      waiting = new Waiting(spec.commandLine().getErr());
    }
    return waiting;
  }

  /** Opens an admin client; the caller closes it. */
  public Admin admin() {
    return Admin.open(config().build(), waiting());
  }

  /** What {@code --timeout} said, or the given default. */
  public Duration timeout(Duration absent) {
    Duration given = timeout != null ? timeout : inherited("--timeout", absent);
    if (given.isZero()) {
      throw new CommandFailure(ExitCode.USAGE, "--timeout: must be greater than 0");
    }
    return given;
  }

  /** The value that the option was given before the command. */
  private <T> T inherited(String option, T absent) {
    for (CommandLine parent = spec.commandLine().getParent();
        parent != null;
        parent = parent.getParent()) {
      T value = parent.getCommandSpec().findOption(option).getValue();
      if (value != null) {
        return value;
      }
    }
    return absent;
  }

  private List<ServerAddress> addresses() {
    try {
      String fallback = Objects.requireNonNullElse(System.getenv("FUNES_SERVER"), "localhost:7070");
      return ServerAddress.parseAll(servers != null ? servers : inherited("--server", fallback));
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, "--" + e.getMessage(), null, e);
    }
  }
}

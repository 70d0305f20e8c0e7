package dev.funes.cli;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ConnectionTarget;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Invocation;
import dev.funes.cli.common.ProfileFile;
import dev.funes.cli.login.ActiveLogin;
import java.io.InputStream;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The root command, which holds the options that all commands share. */
@Command(
    name = "funes",
    description = "Run and administer Funes, a replicated, partitioned commit log.",
    synopsisSubcommandLabel = "COMMAND",
    versionProvider = CliVersion.class,
    footer = {
      "%nData goes to standard output. Errors and messages go to standard error.",
      "Completion for bash and zsh: source <(funes generate-completion)",
      "%nExamples:",
      "  funes dev                                         # start a local cluster",
      "  funes topic create greetings --partitions 3",
      "  echo hello | funes produce greetings",
      "  funes consume greetings -e",
      "  funes -s node-1:7070 topic ls",
      "  funes help topic create",
      "  funes offsets reset readers --to @-1h --dry-run"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class FunesCommand implements Callable<Integer>, Invocation {
  private final Map<String, String> environment;
  private final InputStream standardInput;

  private @Nullable ActiveLogin login;

  @Spec private CommandSpec spec;

  @Mixin
  @SuppressWarnings("UnusedVariable") // the subcommand's Connection reads these options
  private ConnectionOptions connection;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Show this help.")
  @SuppressWarnings("UnusedVariable") // picocli looks at the option, not at the field
  private boolean help;

  @Option(
      names = {"-V", "--version"},
      versionHelp = true,
      description = "Show the version.")
  @SuppressWarnings("UnusedVariable") // picocli looks at the option, not at the field
  private boolean version;

  @Option(
      names = "--verbose",
      scope = ScopeType.INHERIT,
      description = "Print a stack trace on error.")
  private boolean verbose;

  FunesCommand(Map<String, String> environment, InputStream standardInput) {
    this.environment = environment;
    this.standardInput = standardInput;
  }

  @Override
  public Map<String, String> environment() {
    return environment;
  }

  @Override
  public InputStream standardInput() {
    return standardInput;
  }

  @Override
  public synchronized @Nullable Supplier<String> login(ConnectionTarget target) {
    if (login == null && target.profile() != null) {
      login = ActiveLogin.open(ProfileFile.of(environment), target);
    }
    return login;
  }

  /** Returns why the login's token could not be refreshed, or null. */
  synchronized @Nullable CommandFailure loginFailure() {
    return login == null ? null : login.failure();
  }

  /** Called when the command has ended. */
  synchronized void finish() {
    if (login != null) {
      login.close();
    }
  }

  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getErr());
    return ExitCode.USAGE;
  }

  boolean isVerbose() {
    return verbose;
  }
}

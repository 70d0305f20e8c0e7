package dev.funes.cli.login;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ConnectionTarget;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Invocation;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code funes token}. */
@Command(
    name = "token",
    description = {
      "Print the access token of a profile's login, for other tools.",
      "A token that is about to expire is refreshed first."
    },
    footer = {"%nExamples:", "  funes token", "  funes token --profile prod > token.txt"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class TokenCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Override
  public Integer call() {
    ConnectionTarget target = connection.target().withoutCredentials();
    if (target.profile() == null) {
      throw Logins.noProfile();
    }
    Supplier<String> login = Invocation.of(spec).login(target);
    if (login == null) {
      throw new CommandFailure(
          ExitCode.DENIED,
          "profile '%s' is not logged in; run 'funes login'".formatted(target.profile()));
    }
    spec.commandLine().getOut().println(login.get());
    return ExitCode.OK;
  }
}

package dev.funes.cli.login;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Invocation;
import dev.funes.cli.common.ProfileFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code funes logout}. */
@Command(
    name = "logout",
    description = {
      "Revoke the refresh token of a profile's login, and delete its tokens.",
      "The profile is kept. A copy of the access token stays valid until it expires."
    },
    footer = {"%nExamples:", "  funes logout", "  funes logout --profile prod"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class LogoutCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Override
  public Integer call() throws IOException {
    ProfileFile profiles = ProfileFile.of(Invocation.of(spec).environment());
    String profile = connection.target().profile();
    PrintWriter out = spec.commandLine().getOut();
    if (profile == null) {
      throw Logins.noProfile();
    }
    if (Logins.exists(profiles, profile)) {
      Logins.end(new LoginFile(profiles, profile), spec.commandLine().getErr());
      out.println("logged out of profile " + profile);
    } else {
      out.println("profile " + profile + " is not logged in");
    }
    return ExitCode.OK;
  }
}

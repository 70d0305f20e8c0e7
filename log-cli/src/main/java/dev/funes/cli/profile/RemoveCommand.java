package dev.funes.cli.profile;

import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.ProfileFile;
import dev.funes.cli.login.Logins;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "remove",
    description =
        "Remove a profile and its saved password, and log it out. The files that it names are kept.",
    footer = {"%nExamples:", "  funes profile remove prod"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class RemoveCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "NAME", description = "The profile's name.")
  private String name;

  @Override
  public Integer call() throws IOException {
    ProfileFile file = ProfileCommand.file(spec);
    var _ = file.update(profiles -> profiles.without(name));
    Logins.endOrWarn(file, name, spec.commandLine().getErr());
    spec.commandLine().getOut().println("removed profile " + name);
    return ExitCode.OK;
  }
}

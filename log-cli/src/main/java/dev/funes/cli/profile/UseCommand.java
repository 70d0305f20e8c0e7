package dev.funes.cli.profile;

import dev.funes.cli.common.ExitCode;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "use",
    description = "Choose the default profile, which applies when a command names no other.",
    footer = {"%nExamples:", "  funes profile use prod", "  funes profile use --none"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class UseCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "NAME", arity = "0..1", description = "The profile's name.")
  private @Nullable String name;

  @Option(names = "--none", description = "Have no default profile.")
  private boolean none;

  @Override
  public Integer call() throws IOException {
    if (none == (name != null)) {
      throw new ParameterException(spec.commandLine(), "give either NAME or --none");
    }
    var _ = ProfileCommand.file(spec).update(profiles -> profiles.withDefault(name));
    spec.commandLine()
        .getOut()
        .println(none ? "there is no default profile" : "the default profile is " + name);
    return ExitCode.OK;
  }
}

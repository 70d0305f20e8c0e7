package dev.funes.cli.security;

import dev.funes.cli.common.CommandGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code funes security}. */
@Command(
    name = "security",
    description = "Set up TLS for a cluster, and issue certificates for nodes and users.",
    subcommands = {InitCommand.class, IssueCommand.class},
    footer = {
      "%nExamples:",
      "  funes security init --config cluster.yaml",
      "  funes security issue --config cluster.yaml --node 4",
      "  funes security issue --config cluster.yaml --user alice"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the field before run()
public final class SecurityCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "missing command: use " + String.join(", ", CommandGroup.names(spec)));
  }
}

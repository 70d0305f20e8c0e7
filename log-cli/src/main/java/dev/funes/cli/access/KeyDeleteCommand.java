package dev.funes.cli.access;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DeletionPrompt;
import dev.funes.cli.common.DryRunOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "delete",
    description = "Delete an access key. Clients that use it lose their access.",
    footer = {"%nExamples:", "  funes user key delete billing FUNE0123456789ABCDEF --yes"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class KeyDeleteCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;
  @Mixin private DryRunOption dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  @Parameters(index = "0", paramLabel = "USER", description = "The user's name.")
  private String user;

  @Parameters(index = "1", paramLabel = "KEY", description = "The id of the key.")
  private String id;

  @Override
  public Integer call() throws IOException {
    try (Admin admin = connection.admin()) {
      if (dryRun.isSet()) {
        if (admin.security().listAccessKeys(user).stream().noneMatch(key -> key.id().equals(id))) {
          throw new CommandFailure(
              ExitCode.NOT_FOUND,
              Terminal.printable("user %s has no access key %s".formatted(user, id)));
        }
        return dryRun.report(format.value(), "delete access key %s of user %s".formatted(id, user));
      } else if (!yes) {
        DeletionPrompt.confirm(
            spec,
            "an access key",
            user,
            Terminal.printable("This deletes access key %s of user '%s'.".formatted(id, user)));
      }
      admin.security().deleteAccessKey(user, id);
    }
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON ->
          JsonOut.print(
              out,
              json -> {
                json.writeStringField("user", user);
                json.writeStringField("id", id);
              });
      case TABLE -> out.println("deleted access key " + id);
    }
    return ExitCode.OK;
  }
}

package dev.funes.cli.queue;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DeletionPrompt;
import dev.funes.cli.common.DryRunOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "delete",
    description = {
      "Delete sessions with their subscriptions, and close their connections.",
      "A client that connects again starts a new session. This cannot be undone.",
      "Without --yes, the command asks you to type each client id."
    },
    footer = {
      "%nExamples:",
      "  funes session delete sensor-17",
      "  funes session delete --yes sensor-17 sensor-18"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class SessionDeleteCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;
  @Mixin private DryRunOption dryRun;

  @Parameters(arity = "1..*", paramLabel = "CLIENT", description = "The client ids.")
  private List<String> clientIds;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  @Option(
      names = "--vhost",
      paramLabel = "NAME",
      defaultValue = "/",
      description = "The virtual host. Default: /.")
  private String virtualHost;

  @Override
  public Integer call() throws IOException {
    List<String> missing = new ArrayList<>();
    try (Admin admin = connection.admin()) {
      for (String id : clientIds) {
        if (dryRun.isSet()) {
          if (admin.sessions().list(virtualHost).anyMatch(each -> each.clientId().equals(id))) {
            var _ =
                dryRun.report(format.value(), "delete session " + id + " with its subscriptions");
          } else {
            missing.add(id);
          }
          continue;
        }
        if (!yes) {
          DeletionPrompt.confirm(
              spec,
              "a session",
              id,
              "This deletes session '%s' with its subscriptions."
                  .formatted(Terminal.printable(id)));
        }
        if (admin.sessions().delete(virtualHost, id)) {
          QueueActions.print(
              spec, format, "deleted session " + id, json -> json.writeStringField("clientId", id));
        } else {
          missing.add(id);
        }
      }
    }
    if (!missing.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND, "no such session: " + Terminal.printable(String.join(", ", missing)));
    }
    return ExitCode.OK;
  }
}

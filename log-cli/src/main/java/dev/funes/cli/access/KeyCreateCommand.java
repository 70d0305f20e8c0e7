package dev.funes.cli.access;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.client.Admin;
import dev.funes.client.CreatedAccessKey;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "create",
    description = {
      "Create an access key for a user, and print it once, as the environment variables that AWS clients read.",
      "The user's access rules and quota apply to the key. The command requires TLS."
    },
    footer = {
      "%nExamples:",
      "  funes user key create billing > billing.env",
      "  export $(funes user key create billing)"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class KeyCreateCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Parameters(paramLabel = "USER", description = "The user's name.")
  private String user;

  @Override
  public Integer call() {
    CreatedAccessKey created;
    try (Admin admin = connection.admin()) {
      created = admin.security().createAccessKey(user);
    }
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON ->
          JsonOut.print(
              out,
              json -> {
                KeyListCommand.write(created.key(), json);
                json.writeStringField("secret", created.secret());
              });
      case TABLE -> {
        NotePrinter.print(
            spec, "created an access key for " + user + "; the secret cannot be shown again");
        out.println("AWS_ACCESS_KEY_ID=" + created.key().id());
        out.println("AWS_SECRET_ACCESS_KEY=" + created.secret());
      }
    }
    return ExitCode.OK;
  }
}

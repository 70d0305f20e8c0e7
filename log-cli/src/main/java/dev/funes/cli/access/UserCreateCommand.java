package dev.funes.cli.access;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Hints;
import dev.funes.cli.common.StandardStreams;
import dev.funes.client.Admin;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "create",
    description = {
      "Create a user with a password. Only access rules give it any access.",
      "On a terminal, the command asks for the password: 8 to 1024 characters. It requires TLS."
    },
    footer = {
      "%nExamples:",
      "  funes user create alice",
      "  funes user create billing --generate",
      "  funes user create billing --password-file /run/secrets/billing"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class UserCreateCommand implements Callable<Integer> {
  private final StandardStreams streams;

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;
  @Mixin private NewPassword source;

  @Parameters(paramLabel = "USER", description = "The user's name.")
  private String name;

  UserCreateCommand(StandardStreams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() throws IOException {
    try (Admin admin = connection.admin()) {
      String password = source.obtain(name, streams);
      admin.security().createUser(name, password);
      source.report(spec, format.value(), name, password, "created user " + name);
      Hints.say(spec, "funes acl add %s --producer --topic TOPIC".formatted(Hints.quoted(name)));
    }
    return ExitCode.OK;
  }
}

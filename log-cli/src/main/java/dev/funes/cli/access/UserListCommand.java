package dev.funes.cli.access;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.TextTable;
import dev.funes.client.Admin;
import dev.funes.client.UserDescription;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "list",
    aliases = "ls",
    description = {
      "List the stored users and the configured super-users.",
      "Other principals, which have only a certificate or token, are not stored."
    },
    footer = {"%nExamples:", "  funes user list", "  funes user list -f json | jq -r .name"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class UserListCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Override
  public Integer call() {
    List<UserDescription> users;
    try (Admin admin = connection.admin()) {
      users = admin.security().listUsers();
    }
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON -> users.forEach(user -> JsonOut.print(out, json -> write(user, json)));
      case TABLE -> {
        TextTable table = new TextTable("USER", "SUPER-USER", "PASSWORD");
        for (UserDescription user : users) {
          String mechanisms = String.join(", ", user.mechanisms());
          table.row(
              user.name(),
              user.superUser() ? "yes" : "no",
              mechanisms.isEmpty() ? "none" : mechanisms);
        }
        table.print(out);
      }
    }
    return ExitCode.OK;
  }

  private static void write(UserDescription user, JsonGenerator json) throws IOException {
    json.writeStringField("name", user.name());
    json.writeBooleanField("superUser", user.superUser());
    json.writeArrayFieldStart("mechanisms");
    for (String mechanism : user.mechanisms()) {
      json.writeString(mechanism);
    }
    json.writeEndArray();
  }
}

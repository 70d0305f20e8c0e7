package dev.funes.cli.access;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.format.TimeFormat;
import dev.funes.client.AccessKeyDescription;
import dev.funes.client.Admin;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "list",
    aliases = "ls",
    description = "List access keys, without their secrets.",
    footer = {
      "%nExamples:",
      "  funes user key list",
      "  funes user key list billing -f json | jq -r .id"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class KeyListCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Parameters(paramLabel = "USER", arity = "0..1", description = "List only this user's keys.")
  private @Nullable String user;

  @Override
  public Integer call() {
    List<AccessKeyDescription> keys;
    try (Admin admin = connection.admin()) {
      keys =
          user == null ? admin.security().listAccessKeys() : admin.security().listAccessKeys(user);
    }
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON -> keys.forEach(key -> JsonOut.print(out, json -> write(key, json)));
      case TABLE -> {
        TextTable table = new TextTable("USER", "KEY", "CREATED");
        keys.forEach(key ->
            table.row(
                key.user(), key.id(), TimeFormat.printTimestamp(key.created().toEpochMilli())));
        table.print(out);
      }
    }
    return ExitCode.OK;
  }

  static void write(AccessKeyDescription key, JsonGenerator json) throws IOException {
    json.writeStringField("user", key.user());
    json.writeStringField("id", key.id());
    json.writeNumberField("createdMillis", key.created().toEpochMilli());
  }
}

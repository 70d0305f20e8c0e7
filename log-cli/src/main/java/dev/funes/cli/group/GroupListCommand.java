package dev.funes.cli.group;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Hints;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.common.WatchOptions;
import dev.funes.client.Admin;
import dev.funes.client.GroupInfo;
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
    description =
        "List consumer groups with their state and their numbers of members and committed"
            + " offsets.",
    footer = {
      "%nStates: empty, stable, rebalancing, resetting, paused.",
      "%nExamples:",
      "  funes group list",
      "  funes group list --watch=5s",
      "  funes group list -f json | jq -r 'select(.state == \"empty\") | .group'"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class GroupListCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;
  @Mixin private WatchOptions watch;

  @Override
  public Integer call() throws InterruptedException {
    try (Admin admin = connection.admin()) {
      return watch.run(spec, format, () -> show(admin.listGroups()));
    }
  }

  private void show(List<GroupInfo> groups) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON -> printJson(groups, out);
      case TABLE -> {
        TextTable table = new TextTable("GROUP", "STATE", "MEMBERS", "OFFSETS", "KIND");
        for (GroupInfo group : groups) {
          table.row(
              group.name(),
              GroupJson.state(group.state()),
              group.memberCount(),
              group.offsetCount(),
              GroupJson.kind(group.classic()));
        }
        table.print(out);
        if (!watch.isOn()) {
          Hints.say(
              spec,
              groups.isEmpty()
                  ? "funes consume TOPIC -g GROUP"
                  : "funes group describe " + Hints.quoted(groups.getFirst().name()));
        }
      }
    }
  }

  private void printJson(List<GroupInfo> groups, PrintWriter out) {
    if (!watch.isOn()) {
      groups.forEach(group -> JsonOut.print(out, json -> GroupJson.writeInfo(group, json)));
      return;
    }
    JsonOut.print(
        out,
        json -> {
          json.writeNumberField("timeMillis", System.currentTimeMillis());
          json.writeArrayFieldStart("groups");
          for (GroupInfo group : groups) {
            json.writeStartObject();
            GroupJson.writeInfo(group, json);
            json.writeEndObject();
          }
          json.writeEndArray();
        });
  }
}

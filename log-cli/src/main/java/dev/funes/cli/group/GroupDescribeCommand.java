package dev.funes.cli.group;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.GroupFinder;
import dev.funes.cli.common.Hints;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.WatchOptions;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.GroupDescription;
import dev.funes.client.GroupPartition;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "describe",
    description = {
      "Show a consumer group's state, coordinator and members, and each partition's"
          + " owner, committed offset and lag."
    },
    footer = {
      "%nLAG is the number of retained records that the group has yet to consume."
          + " BEHIND is the age of the oldest of them. RATE is the number of records committed"
          + " per second over the last minute. Parentheses around a member mean that the"
          + " partition is being revoked from it.",
      "%nExamples:",
      "  funes group describe shipping",
      "  funes group describe shipping --watch",
      "  funes group describe shipping -f json --watch=10s | jq .lagRecords"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class GroupDescribeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(paramLabel = "GROUP", description = "The consumer group.")
  private String group;

  @Mixin private FormatOption format;
  @Mixin private WatchOptions watch;

  @Override
  public Integer call() throws InterruptedException {
    try (Admin admin = connection.admin()) {
      return watch.run(spec, format, () -> show(describe(admin)));
    }
  }

  private GroupDescription describe(Admin admin) {
    try {
      return admin.describeGroup(group);
    } catch (FunesException e) {
      throw GroupFinder.explain(admin, group, e);
    }
  }

  private void show(GroupDescription described) {
    switch (format.value()) {
      case JSON ->
          JsonOut.print(
              spec.commandLine().getOut(),
              json -> {
                if (watch.isOn()) {
                  json.writeNumberField("timeMillis", System.currentTimeMillis());
                }
                GroupJson.write(described, json);
              });
      case TABLE -> {
        GroupTables.print(described, spec.commandLine().getOut());
        if (!watch.isOn()) {
          Hints.say(spec, hint(described));
        }
      }
    }
  }

  private static String hint(GroupDescription description) {
    String name = description.name();
    for (GroupPartition each : description.partitions()) {
      if (each.isOffsetOutOfRange()) {
        return "funes offsets reset %s --to start --topic %s:%d --dry-run"
            .formatted(
                Hints.quoted(name),
                Hints.quoted(each.partition().topic()),
                each.partition().partition());
      }
    }
    return switch (description.state()) {
      case PAUSED -> "funes group resume " + Hints.quoted(name);
      case EMPTY ->
          "funes consume TOPIC -g "
              + Hints.quoted(name)
              + ", or funes offsets history "
              + Hints.quoted(name);
      case REBALANCING, RESETTING -> "funes group describe " + Hints.quoted(name) + " --watch=1s";
      case STABLE -> "funes offsets history " + Hints.quoted(name);
    };
  }
}

package dev.funes.cli.group;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.GroupFinder;
import dev.funes.cli.common.Hints;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "pause",
    description = {
      "Pause delivery to all members of a consumer group.",
      "Members keep their partitions. Members that join while the group is paused are"
          + " also paused."
    },
    footer = {"%nExamples:", "  funes group pause shipping"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class PauseCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(paramLabel = "GROUP", description = "The consumer group.")
  private String group;

  @Override
  public Integer call() {
    try (Admin admin = connection.admin()) {
      try {
        admin.pauseGroup(group);
      } catch (FunesException e) {
        throw GroupFinder.explain(admin, group, e);
      }
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println("paused group " + group);
    out.flush();
    Hints.say(spec, "funes group resume " + Hints.quoted(group));
    return ExitCode.OK;
  }
}

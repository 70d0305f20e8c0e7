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
    name = "resume",
    description = {"Resume delivery to a paused consumer group."},
    footer = {"%nExamples:", "  funes group resume shipping"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class ResumeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(paramLabel = "GROUP", description = "The consumer group.")
  private String group;

  @Override
  public Integer call() {
    try (Admin admin = connection.admin()) {
      try {
        admin.resumeGroup(group);
      } catch (FunesException e) {
        throw GroupFinder.explain(admin, group, e);
      }
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println("resumed group " + group);
    out.flush();
    Hints.say(spec, "funes group describe " + Hints.quoted(group));
    return ExitCode.OK;
  }
}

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
    name = "kick",
    description = {
      "Evict a member from a consumer group, for example when it is stuck.",
      "Its partitions are reassigned immediately and its commits are rejected. The"
          + " consumer is notified and may rejoin."
    },
    footer = {
      "%nExamples:",
      "  funes group describe shipping             # list the members",
      "  funes group kick shipping shipping-7"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class KickCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(index = "0", paramLabel = "GROUP", description = "The consumer group.")
  private String group;

  @Parameters(index = "1", paramLabel = "MEMBER", description = "The member ID or instance ID.")
  private String member;

  @Override
  public Integer call() {
    try (Admin admin = connection.admin()) {
      try {
        admin.kickMember(group, member);
      } catch (FunesException e) {
        throw GroupFinder.explainMember(admin, group, member, e);
      }
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println("evicted member " + member + " from group " + group);
    out.flush();
    Hints.say(spec, "funes group describe " + Hints.quoted(group));
    return ExitCode.OK;
  }
}

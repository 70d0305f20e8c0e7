package dev.funes.cli.group;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DeletionPrompt;
import dev.funes.cli.common.DryRunOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.GroupFinder;
import dev.funes.cli.common.OutputFormat;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.ProposedChange;
import java.io.IOException;
import java.io.PrintWriter;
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
      "Delete a consumer group with its committed offsets, offset history and bookmarks.",
      "The group must have no members. This cannot be undone.",
      "Without --yes, the command asks you to type the group name."
    },
    footer = {
      "%nExamples:",
      "  funes group delete shipping",
      "  funes group delete shipping --yes"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class GroupDeleteCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private DryRunOption dryRun;

  @Parameters(paramLabel = "GROUP", description = "The consumer group.")
  private String name;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  @Override
  public Integer call() throws IOException {
    if (!dryRun.allowsDeletion(
        connection, ProposedChange.deleteGroup(name), OutputFormat.TABLE, yes)) {
      return ExitCode.OK;
    }
    if (!yes) {
      DeletionPrompt.confirm(
          spec,
          "a group",
          name,
          "This deletes group '%s' with its offsets, history and bookmarks.".formatted(name));
    }
    try (Admin admin = connection.admin()) {
      try {
        admin.deleteGroup(name);
      } catch (FunesException e) {
        throw GroupFinder.explain(admin, name, e);
      }
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println("deleted group " + name);
    out.flush();
    return ExitCode.OK;
  }
}

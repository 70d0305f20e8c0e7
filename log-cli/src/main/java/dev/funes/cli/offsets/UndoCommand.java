package dev.funes.cli.offsets;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import dev.funes.client.ResetResult;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "undo",
    description = {
      "Undo the last reset, import, copy or deletion of a consumer group's offsets.",
      "Each affected partition returns to its previous committed offset, or to none if"
          + " it had none. Later commits to those partitions are overwritten. Run the command"
          + " again to undo the change before that.",
      "On a terminal, this is a dry run unless --yes is specified."
    },
    footer = {
      "%nExamples:",
      "  funes offsets undo shipping --dry-run",
      "  funes offsets undo shipping --yes"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class UndoCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(paramLabel = "GROUP", description = "The consumer group.")
  private String group;

  @Mixin private ApplyOptions apply;
  @Mixin private FormatOption format;

  @Override
  public Integer call() {
    boolean dryRun = apply.isDryRun();
    ResetResult result;
    try (Admin admin = connection.admin()) {
      result = new GroupQueries(admin, group).execute(() -> admin.undoReset(group, dryRun));
    }
    new OffsetChangePrinter(spec, group, result, dryRun).print(format.value(), Map.of());
    return ExitCode.OK;
  }
}

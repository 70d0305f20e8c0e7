package dev.funes.cli.offsets;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import dev.funes.client.OffsetCause;
import dev.funes.client.OffsetTarget;
import dev.funes.client.ResetResult;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "copy",
    description = {
      "Copy committed offsets from one consumer group to another in a single reset.",
      "On a terminal, this is a dry run unless --yes is specified."
    },
    footer = {
      "%nExamples:",
      "  funes offsets copy shipping shipping-v2 --dry-run",
      "  funes offsets copy shipping shipping-v2 --exact --yes"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class CopyCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(index = "0", paramLabel = "FROM", description = "The source group.")
  private String from;

  @Parameters(index = "1", paramLabel = "TO", description = "The destination group.")
  private String to;

  @Mixin private ExactOption exact;
  @Mixin private ApplyOptions apply;
  @Mixin private FormatOption format;

  @Override
  public Integer call() {
    boolean dryRun = apply.isDryRun();
    ResetResult result;
    try (Admin admin = connection.admin()) {
      List<CommittedOffset> offsets = admin.committedOffsets(from);
      if (offsets.isEmpty()) {
        throw new GroupQueries(admin, from).unknown();
      }
      List<OffsetTarget> targets = offsets.stream().map(OffsetTarget::of).toList();
      result = exact.move(admin, to, targets, OffsetCause.COPY, dryRun);
    }
    new OffsetChangePrinter(spec, to, result, dryRun).print(format.value(), Map.of());
    return ExitCode.OK;
  }
}

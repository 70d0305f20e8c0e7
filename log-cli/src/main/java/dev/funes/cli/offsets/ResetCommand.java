package dev.funes.cli.offsets;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DurationConverter;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.OptionValues;
import dev.funes.cli.format.PositionArgument;
import dev.funes.cli.format.TimeFormat;
import dev.funes.client.Admin;
import dev.funes.client.ResetResult;
import dev.funes.client.ResetTo;
import dev.funes.client.ResetTopic;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "reset",
    description = {
      "Reset a consumer group's committed offsets. Running members release their"
          + " partitions and resume from the new offsets.",
      "An out-of-range offset is clamped to the start or end of the log. 'funes offsets"
          + " undo' reverts the reset.",
      "On a terminal, this is a dry run unless --yes is specified."
    },
    footer = {
      "%nExamples:",
      "  funes offsets reset shipping --to @-1h --dry-run",
      "  funes offsets reset shipping --to @2026-01-31T12:00:00Z --yes",
      "  funes offsets reset shipping --to bookmark:before-deploy --yes",
      "  funes offsets reset shipping --to start --topic orders:0,1 --topic parcels",
      "  funes offsets reset shipping --shift-by -100",
      "  funes offsets reset shipping --by-duration 1h30m"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class ResetCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(paramLabel = "GROUP", description = "The consumer group.")
  private String group;

  @ArgGroup(multiplicity = "1")
  private Target target;

  @Option(
      names = "--topic",
      paramLabel = "TOPIC[:P,...]",
      description =
          "Reset only this topic, or only these partitions of it. May be repeated. Default:"
              + " every partition for which the group has a committed offset.")
  private List<String> topics = new ArrayList<>();

  @Mixin private ApplyOptions apply;
  @Mixin private FormatOption format;

  @SuppressWarnings("UnusedVariable") // picocli sets the fields
  private static final class Target {
    @Option(
        names = "--to",
        paramLabel = "WHERE",
        description =
            "The new position: start (earliest), end (latest), an offset, @timestamp, @-1h"
                + " for an hour ago, or bookmark:NAME. A time refers to the same instant in every"
                + " partition.")
    private @Nullable String to;

    @Option(
        names = "--shift-by",
        paramLabel = "N",
        description =
            "Move the offsets forward by N records, or back if N is negative. If the group"
                + " has active members, pause it first.")
    private @Nullable Long shiftBy;

    @Option(
        names = "--by-duration",
        paramLabel = "DURATION",
        converter = DurationConverter.class,
        description = "Reset to this long ago; 1h is equivalent to --to @-1h.")
    private @Nullable Duration byDuration;
  }

  @Override
  public Integer call() {
    List<ResetTopic> parts = topics.stream().map(PartitionName::parseTopic).toList();
    var _ = to(Clock.systemUTC()); // A typing error needs no cluster.
    ResetTo to;
    boolean dryRun = apply.isDryRun();
    ResetResult result;
    try (Admin admin = connection.admin()) {
      to = to(admin::clusterTime);
      String topic = parts.isEmpty() ? null : parts.getFirst().topic();
      String bookmark = to instanceof ResetTo.Bookmark(String name) ? name : null;
      GroupQueries calls = new GroupQueries(admin, group);
      if (to instanceof ResetTo.Offset(long offset)) {
        // A time mistaken for an offset would be clamped to the end, skipping all records.
        ResetResult preview =
            calls.execute(topic, null, () -> admin.resetOffsets(group, parts, to, true));
        if (preview.offsets().stream().allMatch(each -> each.logEndOffset() < offset)) {
          new PositionArgument.At(offset).requireNotATime(Clock.systemUTC());
        }
      }
      result = calls.execute(topic, bookmark, () -> admin.resetOffsets(group, parts, to, dryRun));
    }
    new OffsetChangePrinter(spec, group, result, dryRun).print(format.value(), fixed(to));
    return ExitCode.OK;
  }

  private ResetTo to(InstantSource clock) {
    if (target.shiftBy != null) {
      return new ResetTo.ShiftBy(target.shiftBy);
    }
    if (target.byDuration != null) {
      return new ResetTo.Timestamp(Math.max(0, clock.millis() - target.byDuration.toMillis()));
    }
    String to = String.valueOf(target.to);
    if (to.startsWith(HistoryMoment.BOOKMARK)) {
      return new ResetTo.Bookmark(to.substring(HistoryMoment.BOOKMARK.length()));
    }
    return switch (OptionValues.parse("--to", to, text -> PositionArgument.parse(text, clock))) {
      case PositionArgument.Start start -> new ResetTo.Start();
      case PositionArgument.End end -> new ResetTo.End();
      case PositionArgument.At(long offset) -> new ResetTo.Offset(offset);
      case PositionArgument.AtTime(long millis) -> new ResetTo.Timestamp(millis);
      case PositionArgument.BeforeEnd before ->
          throw new CommandFailure(
              ExitCode.USAGE,
              "--to "
                  + to
                  + ": negative offsets are not allowed; to move back, use --shift-by "
                  + to);
    };
  }

  /** Makes a relative time absolute, so that the suggested command matches the dry run. */
  private Map<String, String> fixed(ResetTo to) {
    if (!(to instanceof ResetTo.Timestamp(long millis))) {
      return Map.of();
    }
    String instant = "@" + TimeFormat.printTimestamp(millis);
    Map<String, String> fixed = new HashMap<>();
    if (target.to != null) {
      fixed.put(target.to, instant);
    } else {
      fixed.put("--by-duration", "--to");
      typedDuration().ifPresent(typed -> fixed.put(typed, instant));
    }
    return Collections.unmodifiableMap(fixed);
  }

  private Optional<String> typedDuration() {
    return spec
        .commandLine()
        .getParseResult()
        .matchedOption("--by-duration")
        .originalStringValues()
        .stream()
        .findFirst();
  }
}

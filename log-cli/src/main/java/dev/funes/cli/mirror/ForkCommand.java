package dev.funes.cli.mirror;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DenialOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.TopicFinder;
import dev.funes.cli.format.PositionArgument;
import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import dev.funes.client.Cut;
import dev.funes.client.LogPosition;
import dev.funes.client.TopicDetails;
import dev.funes.mirror.MirrorTarget;
import dev.funes.mirror.TopicFork;
import java.time.Clock;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code funes topic fork}. */
@Command(
    name = "fork",
    description = {
      "Create a writable copy of a topic's history, with the same offsets and configs.",
      "If the command is interrupted, the copy stays read-only. Run it again to continue."
    },
    footer = {
      "%nExamples:",
      "  funes topic fork orders orders-test --at @-1h",
      "  funes topic fork orders orders-test --group billing --as-group billing-test"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class ForkCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private DenialOption denials;

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic to copy.")
  private String source;

  @Parameters(index = "1", paramLabel = "TARGET", description = "The new topic.")
  private String target;

  @Option(
      names = "--at",
      paramLabel = "POSITION",
      description =
          "The first record to leave out: an offset, @timestamp, @-1h for an hour ago, -N for the last N records of each partition, or end (the default).")
  private String at = "end";

  @Option(
      names = {"-g", "--group"},
      paramLabel = "GROUP",
      description = "Also copy this group's committed offsets, up to the end of the copy.")
  private @Nullable String group;

  @Option(
      names = "--as-group",
      paramLabel = "GROUP",
      description =
          "The group that gets those offsets. It must have no members. Default: the same one.")
  private @Nullable String newGroup;

  @Override
  public Integer call() {
    PositionArgument position = PositionArgument.parse(at, Clock.systemUTC());
    if (newGroup != null && group == null) {
      throw new ParameterException(spec.commandLine(), "--as-group requires --group");
    }
    var progress = new CopyProgressPrinter(spec.commandLine().getErr());
    try (Admin admin = connection.admin()) {
      TopicDetails original = TopicFinder.findDetails(admin, source);
      new TopicFork(
              new MirrorTarget(connection.config().build(), admin), original, target, progress::add)
          .run(
              cut(admin, position),
              groups(admin),
              denials.prepareTransfer(admin.security(), source, target));
    } finally {
      progress.clear();
    }
    spec.commandLine()
        .getOut()
        .println("forked topic %s as %s: %s".formatted(source, target, progress.totals()));
    return ExitCode.OK;
  }

  private Cut cut(Admin admin, PositionArgument position) {
    List<String> topic = List.of(source);
    Cut end = admin.cut(topic, new LogPosition.End());
    return switch (position) {
      case PositionArgument.End _ -> end;
      case PositionArgument.Start _ -> admin.cut(topic, new LogPosition.Start());
      case PositionArgument.AtTime(long millis) ->
          admin.cut(topic, new LogPosition.Timestamp(millis));
      case PositionArgument.BeforeEnd(long count) -> admin.cutBefore(end, count);
      case PositionArgument.At offset -> {
        long highest = Collections.max(end.offsets().values());
        if (offset.offset() > highest) {
          offset.requireNotATime(Clock.systemUTC());
          throw new CommandFailure(
              ExitCode.NOT_FOUND,
              "--at %s is beyond the end of topic %s, which is %d".formatted(at, source, highest));
        }
        yield admin.cut(topic, new LogPosition.At(offset.offset()));
      }
    };
  }

  private Map<String, List<CommittedOffset>> groups(Admin admin) {
    if (group == null) {
      return Map.of();
    }
    List<CommittedOffset> offsets = admin.committedOffsets(group, List.of(source));
    if (offsets.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "group %s has no offsets in topic %s".formatted(Terminal.printable(group), source));
    }
    String name = Objects.requireNonNullElse(newGroup, group);
    var _ = admin.committedOffsets(name); // Rejects an invalid name before anything is written.
    if (admin.listGroups().stream()
        .anyMatch(each -> each.name().equals(name) && each.memberCount() > 0)) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "group %s has members; name another one with --as-group"
              .formatted(Terminal.printable(name)));
    }
    return Map.of(name, offsets);
  }
}

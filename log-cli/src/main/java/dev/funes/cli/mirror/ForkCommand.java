package dev.funes.cli.mirror;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DataLossOption;
import dev.funes.cli.common.DenialOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.ImpactPrinter;
import dev.funes.cli.common.TopicFinder;
import dev.funes.cli.format.PositionArgument;
import dev.funes.client.Admin;
import dev.funes.client.Cut;
import dev.funes.client.Impact;
import dev.funes.client.LogPosition;
import dev.funes.client.MirrorInfo;
import dev.funes.client.ProposedChange;
import dev.funes.client.QueueInfo;
import dev.funes.client.QueueSummary;
import dev.funes.client.Replay;
import dev.funes.client.ReplayRange;
import dev.funes.client.TopicInfo;
import dev.funes.client.TopicPartition;
import dev.funes.mirror.MirrorTarget;
import dev.funes.mirror.TopicFork;
import java.time.Clock;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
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
      "  funes topic fork orders orders-test --group billing --as-group billing-test",
      "  funes topic fork jobs jobs-test --queue jobs"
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
          "Copy the records before this position: an offset, @timestamp, @-1h for an hour ago, -N for all but the last N of each partition, or end (the default).")
  private String at = "end";

  @Mixin private ForkReaders readers;
  @Mixin private DataLossOption dataLoss;

  @Override
  public Integer call() {
    PositionArgument position = PositionArgument.parse(at, Clock.systemUTC());
    readers.validate();
    var progress = new CopyProgressPrinter(spec.commandLine().getErr());
    try (Admin admin = connection.admin()) {
      TopicInfo original = TopicFinder.find(admin, source);
      Cut end = cut(admin, position);
      var positions = readers.prepare(admin, source, target, end);
      MirrorInfo fork =
          new TopicFork(
                  new MirrorTarget(connection.config().build(), admin),
                  original,
                  target,
                  progress::add)
              .run(end, denials.prepareTransfer(admin, source, target));
      progress.clear();
      positions.forEach(step -> step.accept(fork));
      requireRecordsKept(admin);
      admin.mirrors().release(fork);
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
    return switch (position) {
      case PositionArgument.End _ -> admin.cut(topic, new LogPosition.End());
      case PositionArgument.Start _ -> admin.cut(topic, new LogPosition.Start());
      case PositionArgument.AtTime(long millis) ->
          afterLateRecords(admin.cut(topic, new LogPosition.Timestamp(millis)));
      case PositionArgument.BeforeEnd(long count) ->
          admin.cutBefore(admin.cut(topic, new LogPosition.End()), count);
      case PositionArgument.At offset -> {
        Cut cut = admin.cut(topic, new LogPosition.At(offset.offset()));
        long highest = Collections.max(cut.offsets().values());
        if (offset.offset() > highest) {
          offset.requireNotATime(Clock.systemUTC());
          throw new CommandFailure(
              ExitCode.NOT_FOUND,
              "--at %s is beyond the end of topic %s, which is %d".formatted(at, source, highest));
        }
        yield cut;
      }
    };
  }

  /** Moves a cut at a time behind the last older record of each partition. */
  private Cut afterLateRecords(Cut atTime) {
    Map<TopicPartition, Long> ends = new HashMap<>(atTime.offsets());
    ReplayRange late =
        ReplayRange.between(Cut.of(ends), atTime).withOrder(ReplayRange.Order.BY_PARTITION);
    try (Replay replay = Replay.open(connection.config().build(), late, connection.waiting())) {
      replay.forEachRemaining(each -> ends.put(each.topicPartition(), each.offset() + 1));
    }
    return atTime.withOffsets(ends);
  }

  /**
   * A mirror or a queue keeps records beyond the retention of its topic, which the fork inherits.
   */
  private void requireRecordsKept(Admin admin) {
    if (admin.queues().list(source).stream()
            .map(QueueSummary::info)
            .noneMatch(QueueInfo::holdsRetention)
        && admin.mirrors().list().stream().noneMatch(each -> each.topic().equals(source))) {
      return;
    }
    Impact impact = admin.assess(List.of(ProposedChange.promoteMirror(target)));
    ImpactPrinter.print(impact, spec.commandLine().getErr());
    if (impact.risksDataLoss() && !dataLoss.isAllowed()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "the fork %s stays read-only, because its retention would delete records that %s keeps; add --queue to keep those of a queue, or --allow-data-loss"
              .formatted(target, source));
    }
  }
}

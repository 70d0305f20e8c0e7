package dev.funes.cli.replay;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Hints;
import dev.funes.cli.common.InterruptHandler;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.WaitMessages;
import dev.funes.cli.common.WaitReason;
import dev.funes.cli.format.SizeFormat;
import dev.funes.cli.offsets.OffsetChangePrinter;
import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import dev.funes.client.Cut;
import dev.funes.client.LogPosition;
import dev.funes.client.OffsetCause;
import dev.funes.client.OffsetTarget;
import dev.funes.client.ReplayRange;
import dev.funes.client.ResetResult;
import dev.funes.client.ResetTo;
import dev.funes.client.TopicPartition;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Replays a range to a consumer group: resets its offsets to the start of the range and waits until
 * the members have committed up to the end.
 */
record GroupReplay(
    CommandSpec spec, Admin admin, String group, ReplayRange range, WaitMessages waiting) {
  private static final long POLL_NANOS = Duration.ofMillis(300).toNanos();
  private static final int POLLS_PER_OWNER_CHECK = 10;

  /** Consecutive checks without an owner before failing: about 15 s, to allow for a rebalance. */
  private static final int UNOWNED_CHECKS_MAX = 5;

  private static final String ERASE_LINE = "\r\u001b[K";

  /** Returns false if Ctrl-C ended the wait before the group had read the range. */
  boolean run(boolean dryRun) {
    // This also checks that the group exists, because a reset would create it.
    boolean hasMembers = !admin.describeGroup(group).members().isEmpty();
    requireRetained();
    List<OffsetTarget> targets =
        range.from().offsets().entrySet().stream()
            .map(each -> new OffsetTarget(each.getKey(), each.getValue()))
            .toList();
    ResetResult result =
        admin.resetOffsets(
            group, List.of(), new ResetTo.Targets(targets, OffsetCause.RESET), dryRun);
    new OffsetChangePrinter(spec, group, result, dryRun).print(OutputFormat.TABLE, Map.of());
    if (dryRun) {
      return true;
    }
    PrintWriter err = spec.commandLine().getErr();
    if (!hasMembers) {
      err.println(
          ("'%s' has no members; new members will start at the reset offsets and continue"
                  + " past the end of the range")
              .formatted(group));
      return true;
    }
    return awaitTheEnd(err);
  }

  /** A reset would move a deleted offset to the start of the log. */
  private void requireRetained() {
    Map<TopicPartition, LogPosition> starts = new HashMap<>();
    range
        .from()
        .offsets()
        .keySet()
        .forEach(partition -> starts.put(partition, new LogPosition.Start()));
    admin
        .listOffsets(starts)
        .forEach((partition, start) -> {
          if (range.from().offset(partition) < start.offset()) {
            throw new CommandFailure(
                ExitCode.NOT_FOUND,
                "offset %d of %s was deleted, and the log starts at %d; use a later --from"
                    .formatted(range.from().offset(partition), partition, start.offset()));
          }
        });
  }

  private boolean awaitTheEnd(PrintWriter err) {
    try (InterruptHandler interruption = InterruptHandler.listen(() -> {});
        WaitReason wait = WaitReason.open(waiting)) {
      long all = distance(range.from());
      long left = distance(position());
      int unownedChecks = 0;
      for (int polls = 1; left > 0 && !interruption.isRequested(); polls++) {
        if (polls % POLLS_PER_OWNER_CHECK == 0) {
          unownedChecks = hasOwnedBacklog() ? 0 : unownedChecks + 1;
          if (unownedChecks == UNOWNED_CHECKS_MAX) {
            throw new CommandFailure(
                ExitCode.FAILED,
                "%s records of the range are left, but no member of '%s' is assigned their partitions"
                    .formatted(SizeFormat.count(left), group),
                "funes group describe " + Hints.quoted(group),
                null);
          }
        }
        if (Terminal.onStandardError()) {
          err.print(
              ERASE_LINE
                  + "%s of %s records replayed by %s"
                      .formatted(SizeFormat.count(all - left), SizeFormat.count(all), group));
          err.flush();
        } else {
          wait.on(
              "group '%s' to read the range: %s records left"
                  .formatted(group, SizeFormat.count(left)));
        }
        LockSupport.parkNanos(POLL_NANOS);
        left = distance(position());
      }
      wait.over();
      if (Terminal.onStandardError()) {
        err.print(ERASE_LINE);
      }
      err.println(
          interruption.isRequested()
              ? "interrupted: '%s' continues the replay; %s records of the range are left"
                  .formatted(group, SizeFormat.count(left))
              : "'%s' has replayed %s records".formatted(group, SizeFormat.count(all)));
      err.flush();
      return left == 0;
    }
  }

  /** True if a member owns a partition that still has records to replay. */
  private boolean hasOwnedBacklog() {
    Cut now = position();
    return admin.describeGroup(group).partitions().stream()
        .filter(partition -> !partition.memberId().isEmpty())
        .anyMatch(partition -> {
          Long end = range.to().offsets().get(partition.partition());
          return end != null && now.offset(partition.partition()) < end;
        });
  }

  private Map<TopicPartition, Long> committed() {
    TreeSet<String> topics = new TreeSet<>();
    range.from().offsets().keySet().forEach(partition -> topics.add(partition.topic()));
    Map<TopicPartition, Long> committed = new TreeMap<>();
    for (CommittedOffset offset : admin.committedOffsets(group, topics)) {
      committed.put(offset.partition(), offset.offset());
    }
    return committed;
  }

  private Cut position() {
    Map<TopicPartition, Long> committed = committed();
    TreeMap<TopicPartition, Long> position = new TreeMap<>(range.from().offsets());
    position.replaceAll((partition, from) -> committed.getOrDefault(partition, from));
    return new Cut(position);
  }

  /** Records of the range after a cut. Members need not commit past the markers at its end. */
  private long distance(Cut cut) {
    return admin.countRecords(cut, range.to());
  }
}

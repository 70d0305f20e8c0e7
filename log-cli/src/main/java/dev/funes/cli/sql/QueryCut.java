package dev.funes.cli.sql;

import static java.util.Objects.requireNonNull;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.Cut;
import dev.funes.client.LogPosition;
import dev.funes.client.ReplayRange;
import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Finds the ranges of a query, with an end that divides no transaction (ADR 127). */
final class QueryCut {
  private static final int ATTEMPTS_MAX = 10;
  private static final Duration PAUSE = Duration.ofMillis(100);

  private QueryCut() {}

  /**
   * Takes a client of each isolation, and ranges by topic.
   *
   * @param current the topics whose ranges end at the current stable offsets
   */
  static Map<String, ReplayRange> find(
      Supplier<Map<String, ReplayRange>> ranges,
      List<String> current,
      Admin committed,
      Admin uncommitted) {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      Map<String, ReplayRange> found = ranges.get();
      Map<TopicPartition, Long> ends = new HashMap<>();
      current.forEach(topic -> ends.putAll(requireNonNull(found.get(topic)).to().offsets()));
      if (!hasTransactionAfter(Cut.of(ends), committed, uncommitted)) {
        return found;
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
    throw new CommandFailure(
        ExitCode.FAILED,
        "transactions overlap without a pause, so the result could include only a part of one; end the range at a time, as with --to @-1m, or accept this with --lenient");
  }

  /**
   * A transaction that is visible at the cut has written all its records by now. If one of them
   * lies after the cut, it either holds the stable offset back, or a marker follows it.
   */
  private static boolean hasTransactionAfter(Cut cut, Admin committed, Admin uncommitted) {
    Cut written = end(uncommitted, cut);
    if (written.equals(cut)) {
      return false;
    }
    if (offsetsBetween(end(committed, cut), written) > 0) {
      return true;
    }
    Cut marked = end(uncommitted, cut);
    return uncommitted.countRecords(cut, marked) < offsetsBetween(cut, marked);
  }

  private static Cut end(Admin admin, Cut partitions) {
    Map<TopicPartition, LogPosition> ends =
        partitions.offsets().keySet().stream()
            .collect(Collectors.toMap(partition -> partition, _ -> new LogPosition.End()));
    return Cut.of(
        admin.listOffsets(ends).entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().offset())));
  }

  private static long offsetsBetween(Cut from, Cut to) {
    return to.offsets().entrySet().stream()
        .mapToLong(each -> Math.max(0, each.getValue() - from.offset(each.getKey())))
        .sum();
  }
}

package dev.funes.chaos.check;

import dev.funes.chaos.history.Op;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Compares resource usage in two time windows. A fixed slack keeps small absolute changes from
 * counting as growth.
 *
 * @param percent the allowed growth of each resource
 * @param diskBytesKept the total retention size, below which disk usage is not compared; {@link
 *     #UNLIMITED} if a topic has no retention
 */
record ResourceGrowth(int percent, long diskBytesKept, Verdict.Builder verdict) {
  static final long UNLIMITED = Long.MAX_VALUE;

  private static final long HEAP_SLACK_BYTES = 16L << 20;
  private static final long NATIVE_SLACK_BYTES = 64L << 20;
  private static final long DISK_SLACK_BYTES = 32L << 20;
  private static final long DESCRIPTORS_SLACK = 32;
  private static final long THREADS_SLACK = 16;

  /**
   * @param isLong false if the first window includes the warm-up
   * @param isWarm selects the samples whose native memory is compared
   */
  void evaluate(
      String what,
      List<Op.Sample> before,
      List<Op.Sample> after,
      boolean isLong,
      Predicate<Op.Sample> isWarm) {
    int slack = isLong ? 1 : 2; // a short run includes the warm-up
    int heapSlack = isLong ? 1 : 4;
    StringBuilder note = new StringBuilder(what).append(':');
    List<Op.Sample> atEnd = after.isEmpty() ? before : after;
    long nanos = atEnd.isEmpty() ? -1 : atEnd.getLast().invokedNanos();
    compare(
        note,
        nanos,
        new Amount("heap KiB", 10, heapSlack * HEAP_SLACK_BYTES),
        lowest(before, Op.Sample::heapBytes),
        lowest(after, Op.Sample::heapBytes));
    compare(
        note,
        nanos,
        new Amount("descriptors", 0, slack * DESCRIPTORS_SLACK),
        median(before, Op.Sample::descriptors),
        median(after, Op.Sample::descriptors));
    compare(
        note,
        nanos,
        new Amount("threads", 0, slack * THREADS_SLACK),
        median(before, Op.Sample::threads),
        median(after, Op.Sample::threads));
    if (isLong) {
      compare(
          note,
          nanos,
          new Amount("native MiB", 20, NATIVE_SLACK_BYTES),
          median(before.stream().filter(isWarm).toList(), Op.Sample::nativeBytes),
          median(after.stream().filter(isWarm).toList(), Op.Sample::nativeBytes));
    }
    if (isLong && lowest(before, Op.Sample::diskBytes) >= diskBytesKept) {
      compare(
          note,
          nanos,
          new Amount("disk MiB", 20, DISK_SLACK_BYTES),
          lowest(before, Op.Sample::diskBytes),
          lowest(after, Op.Sample::diskBytes));
    } else {
      note.append(
          isLong
              ? " disk not compared: the topics still grow"
              : " native memory and disk not compared: too short");
    }
    verdict.note(note.toString());
  }

  /**
   * A measured resource.
   *
   * @param shift converts bytes to the unit in the name
   */
  private record Amount(String name, int shift, long slack) {
    String resource() {
      return name.split(" ", 2)[0];
    }
  }

  private void compare(StringBuilder note, long nanos, Amount amount, long before, long after) {
    if (before < 0 || after < 0) {
      note.append(" %s unknown,".formatted(amount.name));
      return;
    }
    long first = before >> amount.shift;
    long last = after >> amount.shift;
    note.append(" %s %d to %d,".formatted(amount.name, first, last));
    verdict.count("comparisons of " + amount.resource(), 1);
    if (after > before + before * percent / 100 + amount.slack) {
      verdict.red(nanos, "%s %s grew from %d to %d".formatted(note, amount.name, first, last));
    }
  }

  private static long lowest(List<Op.Sample> some, ToLongFunction<Op.Sample> value) {
    return some.stream().mapToLong(value).filter(each -> each >= 0).min().orElse(-1);
  }

  private static long median(List<Op.Sample> some, ToLongFunction<Op.Sample> value) {
    long[] values = some.stream().mapToLong(value).filter(each -> each >= 0).sorted().toArray();
    return values.length == 0 ? -1 : values[values.length / 2];
  }
}

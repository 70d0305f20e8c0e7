package dev.funes.cli.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.cli.common.InterruptHandler;
import dev.funes.cli.common.ProgressLine;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.WaitMessages;
import dev.funes.cli.common.WaitReason;
import dev.funes.cli.format.TimeFormat;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Cut;
import dev.funes.client.Replay;
import dev.funes.client.TopicPartition;
import dev.funes.record.LogRecord;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Delivers the records of a replay to a sink at the requested speed. */
final class ReplayRun {
  private static final long SLEEP_NANOS_MAX = Duration.ofMillis(100).toNanos();
  private static final Duration SHOWN_GAP = Duration.ofSeconds(2);
  private static final String ERASE_LINE = "\r\u001b[K";

  private final Replay replay;
  private final RecordSink sink;
  private final ReplaySpeed speed;
  private final @Nullable StopExpression until;
  private final @Nullable BufferedReader steps;
  private final PrintWriter err;
  private final ProgressLine progress;
  private long records;
  private long bytes;
  private long firstMillis;
  private long firstNanos;
  // The record in progress. Until the sink accepts it, a resumed replay must start with it.
  private @Nullable ConsumedRecord current;

  /**
   * @param until the stop condition, or null to run to the end
   * @param steps the input that confirms each record, or null without {@code --step}
   */
  ReplayRun(
      Replay replay,
      RecordSink sink,
      ReplaySpeed speed,
      @Nullable StopExpression until,
      @Nullable InputStream steps,
      PrintWriter err) {
    this.replay = replay;
    this.sink = sink;
    this.speed = speed;
    this.until = until;
    this.steps = steps == null ? null : new BufferedReader(new InputStreamReader(steps, UTF_8));
    this.err = err;
    this.progress = new ProgressLine(err);
  }

  /** Runs until the range ends, {@code --until} matches a record, or the user stops it. */
  void run(InterruptHandler interruption, WaitMessages waiting) throws IOException {
    try (WaitReason wait = WaitReason.open(waiting)) {
      run(interruption, wait);
    }
  }

  private boolean hasNext(WaitReason wait) {
    wait.on("the next record of the range");
    boolean found = replay.hasNext();
    wait.over();
    return found;
  }

  private void run(InterruptHandler interruption, WaitReason wait) throws IOException {
    while (!interruption.isRequested() && hasNext(wait)) {
      ConsumedRecord record = replay.next();
      current = record;
      await(record, interruption, wait);
      if (interruption.isRequested() || !confirmStep()) {
        break;
      }
      sink.accept(record);
      current = null;
      records++;
      bytes += length(record.record().key()) + length(record.record().value());
      if (until != null
          && until.matches(record.topic(), record.partition(), withDeliveredValue(record))) {
        sink.flush();
        err.println(
            "stopped after offset %d of %s/%d: --until is true"
                .formatted(record.offset(), record.topic(), record.partition()));
        return;
      }
    }
    sink.flush();
  }

  private LogRecord withDeliveredValue(ConsumedRecord accepted) throws IOException {
    LogRecord stored = accepted.record();
    return new LogRecord(
        stored.offset(),
        stored.timestampMillis(),
        stored.key(),
        sink.asDelivered(accepted).record().value(),
        stored.headers());
  }

  /** Returns the position to resume from: the first records that the sink has not accepted. */
  Cut position() {
    SortedMap<TopicPartition, Long> offsets = new TreeMap<>(replay.position().offsets());
    if (current != null) {
      offsets.put(current.topicPartition(), current.offset());
    }
    return replay.position().withOffsets(offsets);
  }

  String summary() {
    return progress.describe(records, bytes);
  }

  long records() {
    return records;
  }

  private void await(ConsumedRecord record, InterruptHandler interruption, WaitReason wait)
      throws IOException {
    LogRecord content = record.record();
    if (records == 0) {
      firstMillis = content.timestampMillis();
      firstNanos = System.nanoTime();
      return;
    }
    long due = firstNanos + speed.after(firstMillis, content.timestampMillis()).toNanos();
    long left = due - System.nanoTime();
    if (left <= 0) {
      return;
    }
    sink.flush();
    boolean shown = Terminal.onStandardError() && left > SHOWN_GAP.toNanos();
    if (!shown) {
      wait.on(
          "the next record to be due: its timestamp is "
              + TimeFormat.printTimestamp(content.timestampMillis()));
    }
    while (left > 0 && !interruption.isRequested()) {
      if (shown) {
        err.print(
            ERASE_LINE
                + "next record in "
                + TimeFormat.printDuration(Duration.ofNanos(left).toSeconds() * 1_000)
                + ", timestamp "
                + TimeFormat.printTimestamp(content.timestampMillis()));
        err.flush();
      }
      LockSupport.parkNanos(Math.min(left, SLEEP_NANOS_MAX));
      left = due - System.nanoTime();
    }
    wait.over();
    if (shown) {
      err.print(ERASE_LINE);
      err.flush();
    }
  }

  /** With {@code --step}, prompts the user and returns whether to continue. */
  private boolean confirmStep() throws IOException {
    if (steps == null) {
      return true;
    }
    sink.flush();
    if (Terminal.onStandardError()) {
      err.print("[Enter: next, q: quit] ");
      err.flush();
    }
    String line = steps.readLine();
    return line != null && !line.strip().equalsIgnoreCase("q");
  }

  private static int length(byte @Nullable [] content) {
    return content == null ? 0 : content.length;
  }
}

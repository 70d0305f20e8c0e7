package dev.funes.cli.consume;

import dev.funes.cli.common.CheckedOutput;
import dev.funes.cli.common.InterruptHandler;
import dev.funes.cli.common.OutputReader;
import dev.funes.cli.common.ProgressLine;
import dev.funes.cli.common.WaitMessages;
import dev.funes.cli.format.ByteSink;
import dev.funes.cli.format.RecordFormat;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.record.LogRecord;
import dev.funes.record.TimeWindow;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Polls and prints records. */
final class ConsumeLoop {
  private static final Duration POLL = Duration.ofMillis(500);
  // Shorter, because reaching the end can depend on the progress of other members.
  private static final Duration POLL_AT_END = Duration.ofMillis(50);
  private static final int RESUME_LINES_MAX = 12;

  private final Consumer consumer;
  private final WrittenOffsets written;
  private final StopCondition until;
  private final long countMax;
  private final TimeWindow times;
  private final UnaryOperator<List<ConsumedRecord>> decoder;
  private final RecordFormat format;
  private final ByteSink out;
  private final ProgressLine progress;
  private final boolean exitsAtEnd;
  private long records;
  private long bytes;

  ConsumeLoop(
      Consumer consumer,
      WrittenOffsets written,
      @Nullable StopCondition until,
      long countMax,
      TimeWindow times,
      UnaryOperator<List<ConsumedRecord>> decoder,
      RecordFormat format,
      ByteSink out,
      ProgressLine progress) {
    this.consumer = consumer;
    this.written = written;
    this.until = until == null ? () -> false : until;
    this.exitsAtEnd = until != null;
    this.countMax = countMax;
    this.times = times;
    this.decoder = decoder;
    this.format = format;
    this.out = out;
    this.progress = progress;
  }

  /**
   * Runs until the record limit, the stop condition, Ctrl-C or a closed output pipe.
   *
   * @param onIdle runs after each poll without records
   */
  void run(InterruptHandler interruption, WaitMessages waiting, Runnable onIdle)
      throws IOException {
    try {
      while (records < countMax && !until.isReached() && !interruption.isRequested()) {
        List<ConsumedRecord> polled = consumer.poll(exitsAtEnd ? POLL_AT_END : POLL);
        print(polled);
        if (polled.isEmpty()) {
          written.reachedPositions(until);
          onIdle.run();
          if (written.isReaderGone()) {
            break;
          }
        }
        written.commitWhenDue(polled.isEmpty());
      }
      if (records < countMax && until.isReached()) {
        written.reachedPositions(until);
      }
      try (var _ = waiting.begin(OutputReader.AWAITED)) {
        written.awaitReader(() -> !interruption.isRequested());
      }
    } catch (IOException e) {
      if (!CheckedOutput.isClosedPipe(e)) {
        throw e;
      }
      // A closed pipe is not an error. The records that its reader has left stay uncommitted.
    }
    written.commit();
  }

  private void print(List<ConsumedRecord> polled) throws IOException {
    List<ConsumedRecord> wanted = new ArrayList<>(polled.size());
    for (ConsumedRecord each : polled) {
      // A poll returns records of one partition, so none is wanted after the first that is not.
      if (wanted.size() >= countMax - records || !until.wants(each)) {
        break;
      } else if (times.contains(each.record().timestampMillis())) {
        wanted.add(each);
      }
    }
    ConsumedRecord last = null;
    for (ConsumedRecord consumed : decoder.apply(wanted)) {
      LogRecord record = consumed.record();
      format.write(consumed.topic(), consumed.partition(), record, out);
      records++;
      bytes += length(record.key()) + length(record.value());
      written.wrote(consumed, out.position());
      last = consumed;
    }
    out.flush();
    if (last != null) {
      written.flushed(last);
    }
  }

  private static int length(byte @Nullable [] content) {
    return content == null ? 0 : content.length;
  }

  long records() {
    return records;
  }

  /**
   * Prints the totals and the command to resume with.
   *
   * @param command the command with its topics, and its group if it has one
   */
  void printSummary(String command, boolean commitsOffsets, PrintWriter err) {
    err.println("interrupted: " + progress.describe(records, bytes) + " read");
    if (commitsOffsets) {
      err.println("to resume: " + command);
    } else {
      written.offsets().entrySet().stream()
          .limit(RESUME_LINES_MAX)
          .forEach(entry ->
              err.println(
                  "to resume: funes consume %s -p %d -o %d"
                      .formatted(
                          entry.getKey().topic(), entry.getKey().partition(), entry.getValue())));
    }
    err.flush();
  }
}

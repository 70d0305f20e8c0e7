package dev.funes.cli.consume;

import dev.funes.cli.common.CheckedOutput;
import dev.funes.cli.common.InterruptHandler;
import dev.funes.cli.common.ProgressLine;
import dev.funes.cli.format.ByteSink;
import dev.funes.cli.format.RecordFormat;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.record.LogRecord;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Polls and prints records. With a consumer group, it flushes the output before it commits offsets.
 */
final class ConsumeLoop {
  private static final Duration POLL = Duration.ofMillis(500);
  // Shorter, because reaching the end can depend on the progress of other members.
  private static final Duration POLL_AT_END = Duration.ofMillis(50);
  private static final int RESUME_LINES_MAX = 12;

  private final Consumer consumer;
  private final WrittenOffsets written;
  private final StopCondition until;
  private final long countMax;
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
      UnaryOperator<List<ConsumedRecord>> decoder,
      RecordFormat format,
      ByteSink out,
      ProgressLine progress) {
    this.consumer = consumer;
    this.written = written;
    this.until = until == null ? () -> false : until;
    this.exitsAtEnd = until != null;
    this.countMax = countMax;
    this.decoder = decoder;
    this.format = format;
    this.out = out;
    this.progress = progress;
  }

  /** Runs until the record limit, the stop condition, Ctrl-C or a closed output pipe. */
  void run(InterruptHandler interruption) throws IOException {
    try {
      while (records < countMax && !until.isReached() && !interruption.isRequested()) {
        List<ConsumedRecord> polled = consumer.poll(exitsAtEnd ? POLL_AT_END : POLL);
        print(polled);
        if (polled.isEmpty()) {
          written.reachedPositions(until);
        }
        written.commitWhenDue(polled.isEmpty());
      }
    } catch (IOException e) {
      if (!CheckedOutput.isClosedPipe(e)) {
        throw e;
      }
      // A closed pipe is not an error. Records that its reader may have missed stay uncommitted.
      return;
    }
    if (records < countMax && until.isReached()) {
      written.reachedPositions(until);
    }
    written.commit();
  }

  private void print(List<ConsumedRecord> polled) throws IOException {
    int wanted = 0;
    // A poll returns records of one partition, so the wanted records are a prefix.
    while (wanted < polled.size()
        && wanted < countMax - records
        && until.wants(polled.get(wanted))) {
      wanted++;
    }
    ConsumedRecord last = null;
    for (ConsumedRecord consumed : decoder.apply(polled.subList(0, wanted))) {
      LogRecord record = consumed.record();
      format.write(consumed.topic(), consumed.partition(), record, out);
      records++;
      bytes += length(record.key()) + length(record.value());
      last = consumed;
    }
    out.flush();
    if (last != null) {
      written.wrote(last);
    }
  }

  private static int length(byte @Nullable [] content) {
    return content == null ? 0 : content.length;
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

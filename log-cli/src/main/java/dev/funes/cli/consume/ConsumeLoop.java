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
 * Reads and prints until told to end. With a consumer group, only what has left the process is
 * committed: first the output is flushed, then the offsets are stored.
 */
final class ConsumeLoop {
  private static final Duration POLL = Duration.ofMillis(500);
  // At the end somebody else may have to say that nothing is left.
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
  private final boolean endsByItself;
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
    this.endsByItself = until != null;
    this.countMax = countMax;
    this.decoder = decoder;
    this.format = format;
    this.out = out;
    this.progress = progress;
  }

  /** Returns after the last record, at the end, after an interruption, or when nobody reads on. */
  void run(InterruptHandler interruption) throws IOException {
    try {
      while (records < countMax && !until.isReached() && !interruption.isRequested()) {
        List<ConsumedRecord> polled = consumer.poll(endsByItself ? POLL_AT_END : POLL);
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
      // Whoever read the output has enough: not an error. What they may not have seen stays
      // uncommitted.
      return;
    }
    if (records < countMax && until.isReached()) {
      written.reachedPositions(until);
    }
    written.commit();
  }

  private void print(List<ConsumedRecord> polled) throws IOException {
    int wanted = 0;
    // All are of one partition, so no wanted record follows an unwanted one.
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
   * Says what was read, and what to type to read on.
   *
   * @param again the command with its topics, and the group if there is one
   */
  void printSummary(String again, boolean storesOffsets, PrintWriter err) {
    err.println("interrupted: " + progress.describe(records, bytes) + " read");
    if (storesOffsets) {
      err.println("to resume: " + again);
    } else {
      written.offsets().entrySet().stream()
          .limit(RESUME_LINES_MAX)
          .forEach(
              entry ->
                  err.println(
                      "to resume: funes consume %s -p %d -o %d"
                          .formatted(
                              entry.getKey().topic(),
                              entry.getKey().partition(),
                              entry.getValue())));
    }
    err.flush();
  }
}

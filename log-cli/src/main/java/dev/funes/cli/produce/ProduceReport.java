package dev.funes.cli.produce;

import dev.funes.cli.common.Hints;
import dev.funes.cli.common.ProgressLine;
import dev.funes.cli.common.Terminal;
import java.io.PrintWriter;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints the progress and the final summary of {@code produce}. */
final class ProduceReport {
  private final String topic;
  private final @Nullable String file;
  private final String unit;
  private final PrintWriter err;
  private final ProgressLine progress;

  /** A report on standard error; the file is null unless its lines can be read from any one on. */
  ProduceReport(String topic, @Nullable String file, String unit, PrintWriter err) {
    this.unit = unit;
    this.topic = topic;
    this.file = file;
    this.err = err;
    this.progress = new ProgressLine(err);
  }

  void progress(AcknowledgementCounter done) {
    if (progress.isDue()) {
      progress.show(done.records(), done.bytes());
    }
  }

  /** Prints the summary on a terminal only. Scripts use the exit code. */
  void done(AcknowledgementCounter done, long sentRecords) {
    progress.clear();
    if (Terminal.onStandardError()) {
      printMessage(
          progress.describe(done.records(), done.bytes()) + " acknowledged by the cluster");
      printUnacknowledged(done, sentRecords);
    }
    printDuplicates(done);
  }

  /** Prints the summary after Ctrl-C, even without a terminal. */
  void interrupted(AcknowledgementCounter done, long sentRecords, long lastLine) {
    progress.clear();
    printMessage(
        "interrupted: " + progress.describe(done.records(), done.bytes()) + " acknowledged");
    if (!done.lastOffsets().isEmpty()) {
      printMessage(
          "last offset by partition: "
              + done.lastOffsets().entrySet().stream()
                  .map(entry -> entry.getKey() + "=" + entry.getValue())
                  .collect(Collectors.joining(" ")));
    }
    printUnacknowledged(done, sentRecords);
    long nextLine = lastLine + 1;
    String input = file == null || file.equals("-") ? "" : " " + Hints.quoted(file);
    printMessage(
        input.isEmpty()
            ? "to resume, start at " + unit + " " + nextLine + " of the input"
            : "to resume: tail -n +" + nextLine + input + " | funes produce " + topic + " ...");
  }

  /** Reports that Ctrl-C cancelled an atomic write before the end of the input. */
  void nothing() {
    printMessage(
        "interrupted: nothing was written, because an atomic write needs the complete input");
  }

  /** Prints the summary of a committed transaction, on a terminal or after Ctrl-C. */
  void committed(AcknowledgementCounter done, boolean interrupted) {
    progress.clear();
    if (interrupted || Terminal.onStandardError()) {
      printMessage(progress.describe(done.records(), done.bytes()) + " committed");
    }
    printDuplicates(done);
  }

  void aborted() {
    progress.clear();
    printMessage("interrupted: the transaction was aborted, and nothing was committed");
  }

  void interruptedWhileEnding(String transactionalId) {
    progress.clear();
    printMessage(
        "interrupted: the transaction is already ending; if no result follows, check with: funes transaction describe "
            + Hints.quoted(transactionalId));
  }

  void clear() {
    progress.clear();
  }

  private void printDuplicates(AcknowledgementCounter done) {
    if (!done.duplicates().isEmpty()) {
      printMessage(done.duplicates());
    }
  }

  private void printUnacknowledged(AcknowledgementCounter done, long sentRecords) {
    long open = sentRecords - done.records();
    if (open > 0) {
      printMessage(
          open + " records were sent but not acknowledged; they may or may not have been written");
    }
  }

  private void printMessage(String words) {
    err.println(words);
    err.flush();
  }
}

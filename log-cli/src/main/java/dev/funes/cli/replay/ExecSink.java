package dev.funes.cli.replay;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.ShellCommand;
import dev.funes.client.ConsumedRecord;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Runs a shell command for each record in turn, with the value on its standard input, and forwards
 * its output.
 */
record ExecSink(String command, OutputStream out) implements RecordSink {
  @Override
  public void accept(ConsumedRecord record) throws IOException {
    Process process =
        new ShellCommand(command, record)
            .set("FUNES_TIMESTAMP", Long.toString(record.record().timestampMillis()))
            .set("FUNES_KEY", record.record().key())
            .start(record.record().value());
    try {
      process.getInputStream().transferTo(out);
      int exitCode = process.waitFor();
      if (exitCode != 0) {
        throw new CommandFailure(
            ExitCode.FAILED,
            "the command exited with code %d for the record at offset %d of %s/%d"
                .formatted(exitCode, record.offset(), record.topic(), record.partition()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      process.destroy();
    }
  }

  @Override
  public void flush() throws IOException {
    out.flush();
  }
}

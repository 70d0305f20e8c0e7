package dev.funes.cli.produce;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an {@link OffsetReport} in a temporary file until the transaction is committed, because the
 * input can be larger than the heap. One thread uses it.
 */
final class HeldReport implements AutoCloseable {
  private final @Nullable FileChannel file;
  private final OffsetReport offsets;

  HeldReport(boolean wanted) throws IOException {
    this.file =
        wanted
            ? FileChannel.open(
                Files.createTempFile("funes-report", ".json"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)
            : null;
    this.offsets =
        file == null ? OffsetReport.none() : OffsetReport.json(Channels.newOutputStream(file));
  }

  OffsetReport offsets() {
    return offsets;
  }

  /** Finishes the file after every record has been settled. Returns false if it is incomplete. */
  boolean finish() {
    offsets.close();
    return !offsets.isBroken();
  }

  void printTo(OutputStream out) throws IOException {
    if (file != null) {
      Channels.newInputStream(file.position(0)).transferTo(out);
      out.flush();
    }
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}

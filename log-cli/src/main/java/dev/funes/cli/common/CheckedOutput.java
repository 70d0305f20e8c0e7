package dev.funes.cli.common;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * An output stream that names its destination in errors and remembers the first one, because {@link
 * java.io.PrintWriter} and {@link java.io.PrintStream} discard them. Nothing is written after an
 * error, so the output never has a gap.
 */
public final class CheckedOutput extends OutputStream {
  private final String name;
  private final OutputStream out;
  private volatile @Nullable IOException failure;
  private final AtomicLong written = new AtomicLong();

  CheckedOutput(String name, OutputStream out) {
    this.name = name;
    this.out = out;
  }

  /** Creates or replaces a file. {@link #close} throws if any write has failed. */
  public static CheckedOutput create(Path file) throws IOException {
    return new CheckedOutput(file.toString(), Files.newOutputStream(file));
  }

  /** Creates or replaces a file with this text. */
  public static void writeFile(Path file, String text) throws IOException {
    try (OutputStream out = create(file)) {
      out.write(text.getBytes(StandardCharsets.UTF_8));
    }
  }

  /** True if a write failed because the reader of a pipe has closed it. */
  public static boolean isClosedPipe(Throwable thrown) {
    return thrown instanceof ClosedPipeException
        || (thrown.getCause() != null && isClosedPipe(thrown.getCause()));
  }

  /** Throws if a write has failed, unless the cause is a closed pipe. */
  public void check() throws IOException {
    IOException first = failure;
    if (first != null && !isClosedPipe(first)) {
      throw new IOException(first.getMessage(), first);
    }
  }

  /** Returns what tells how much of this output its reader has taken. */
  public OutputReader reader() throws IOException {
    boolean isStandard =
        out instanceof FileOutputStream file && file.getFD().equals(FileDescriptor.out);
    return new OutputReader(written::get, isStandard && StandardPipe.exists());
  }

  @Override
  public void write(int b) throws IOException {
    attempt(() -> out.write(b));
    written.incrementAndGet();
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    attempt(() -> out.write(bytes, from, length));
    written.addAndGet(length);
  }

  @Override
  public void flush() throws IOException {
    attempt(out::flush);
  }

  @Override
  public void close() throws IOException {
    try (out) {
      attempt(out::close);
    }
  }

  private interface Operation {
    void run() throws IOException;
  }

  private void attempt(Operation operation) throws IOException {
    IOException first = failure;
    if (first == null) {
      try {
        operation.run();
        return;
      } catch (IOException e) {
        String message = "cannot write to " + name + ": " + e.getMessage();
        first = isEpipe(e) ? new ClosedPipeException(message, e) : new IOException(message, e);
        failure = first;
      }
    }
    // A new exception each time: try-with-resources cannot suppress an exception in itself.
    throw new IOException(first.getMessage(), first);
  }

  /**
   * The JDK reports EPIPE only as the system's message, which may be translated. A write to a
   * closed pipe of our own shows what that message is.
   */
  private static boolean isEpipe(IOException failure) {
    try {
      Pipe pipe = Pipe.open();
      pipe.source().close();
      try (Pipe.SinkChannel sink = pipe.sink()) {
        sink.write(ByteBuffer.allocate(1));
      }
      return false;
    } catch (IOException epipe) {
      return Objects.equals(epipe.getMessage(), failure.getMessage());
    }
  }

  private static final class ClosedPipeException extends IOException {
    private static final long serialVersionUID = 1;

    ClosedPipeException(String message, IOException cause) {
      super(message, cause);
    }
  }
}

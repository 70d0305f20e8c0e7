package dev.funes.cli.request;

import dev.funes.cli.common.ShellCommand;
import dev.funes.client.Request;
import dev.funes.client.RequestHandler;
import dev.funes.record.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Replies to each request with the output of a shell command. */
final class ShellHandler implements RequestHandler {
  private static final int ERROR_BYTES_MAX = 4 << 10;

  private final String command;
  private final Duration timeout;
  private volatile boolean stopped;
  private volatile @Nullable Process running;

  ShellHandler(String command, Duration timeout) {
    this.command = command;
    this.timeout = timeout;
  }

  /** Kills the running command. Its request gets no reply. */
  void stop() {
    stopped = true;
    Process process = running;
    if (process != null) {
      ShellCommand.kill(process);
    }
  }

  /** A command failure whose message is sent to the requester. */
  private static final class CommandException extends Exception {
    private static final long serialVersionUID = 1;

    CommandException(String message) {
      super(message);
    }
  }

  @Override
  public byte[] reply(Request request) throws Exception {
    byte[] key = request.key();
    Process process =
        new ShellCommand(command, request.consumed())
            .set("FUNES_KEY", key == null ? new byte[0] : key)
            .set("FUNES_CORRELATION_ID", request.correlationId())
            .builder()
            .start();
    running = process;
    try {
      return answer(process, request.value());
    } catch (CommandException e) {
      if (stopped
          || (!process.isAlive() && ShellCommand.wasStopped(process.exitValue(), () -> stopped))) {
        throw new InterruptedException("interrupted while the command was running");
      }
      throw e;
    } finally {
      running = null;
      ShellCommand.kill(process);
    }
  }

  private byte[] answer(Process process, byte @Nullable [] value)
      throws InterruptedException, ExecutionException, CommandException {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    FutureTask<byte[]> output = read(process.getInputStream(), RecordBatch.BYTES_MAX + 1);
    FutureTask<byte[]> errors = read(process.getErrorStream(), ERROR_BYTES_MAX);
    ShellCommand.feed(process, value);
    byte[] printed;
    String error;
    try {
      printed = output.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (printed.length > RecordBatch.BYTES_MAX) {
        throw new CommandException(
            "the command printed more than " + RecordBatch.BYTES_MAX + " bytes");
      }
      error =
          new String(
              errors.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS),
              StandardCharsets.UTF_8);
      if (!process.waitFor(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        throw tookTooLong();
      }
    } catch (TimeoutException e) {
      throw tookTooLong();
    }
    if (process.exitValue() != 0) {
      throw new CommandException(
          error
              .lines()
              .filter(line -> !line.isBlank())
              .findFirst()
              .orElse("the command exited with code " + process.exitValue()));
    }
    return printed;
  }

  private CommandException tookTooLong() {
    return new CommandException("the command took longer than " + timeout.toMillis() + " ms");
  }

  /**
   * Keeps the first {@code bytesMax} bytes. Reading stops there for standard output, while standard
   * error is drained to its end.
   */
  private static FutureTask<byte[]> read(InputStream in, int bytesMax) {
    FutureTask<byte[]> task =
        new FutureTask<>(() -> {
          ByteArrayOutputStream kept = new ByteArrayOutputStream();
          byte[] buffer = new byte[8 << 10];
          for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
            kept.write(buffer, 0, Math.min(read, bytesMax - kept.size()));
            if (kept.size() == bytesMax && bytesMax > ERROR_BYTES_MAX) {
              break;
            }
          }
          return kept.toByteArray();
        });
    Thread.ofVirtual().start(task);
    return task;
  }
}

package dev.funes.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.cli.format.TypedBytes;
import dev.funes.client.ConsumedRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of an {@code --exec} command for a record. The command and its variables reach the shell
 * byte for byte in any locale.
 */
public final class ShellCommand {
  /** Set by {@code bin/funes} when it overrides LC_ALL for the JVM; empty if LC_ALL was unset. */
  private static final String CALLER_LC_ALL = "FUNES_CALLER_LC_ALL";

  /** The exit codes of a shell that SIGHUP, SIGINT or SIGTERM has ended. */
  private static final Set<Integer> SIGNALLED = Set.of(129, 130, 143);

  private final ProcessBuilder builder = new ProcessBuilder();
  private final Map<String, String> environment = builder.environment();
  private final byte[] command;
  // Shell code that decodes the variables which the JVM cannot encode.
  private final StringBuilder prelude = new StringBuilder();

  /** Prepares the command, with the topic, partition and offset of the record as variables. */
  public ShellCommand(String command, ConsumedRecord record) {
    this.command = TypedBytes.encode(command);
    String callerLocale = environment.remove(CALLER_LC_ALL);
    if (callerLocale != null) {
      environment.compute("LC_ALL", (_, _) -> callerLocale.isEmpty() ? null : callerLocale);
    }
    set("FUNES_TOPIC", record.topic());
    set("FUNES_PARTITION", Integer.toString(record.partition()));
    set("FUNES_OFFSET", Long.toString(record.offset()));
  }

  /** Sets a variable to this text in UTF-8. */
  public ShellCommand set(String name, String value) {
    return set(name, value.getBytes(UTF_8));
  }

  /** Sets a variable, or unsets it for null. Zero bytes are dropped: no variable can hold them. */
  public ShellCommand set(String name, byte @Nullable [] value) {
    environment.remove(name);
    if (value != null) {
      byte[] bytes = withoutZeros(value);
      String text = TypedBytes.forPlatform(bytes);
      if (text != null) {
        environment.put(name, text);
      } else {
        // The shell decodes the variable, so that the data is not part of the command line.
        environment.put(name, escaped(bytes));
        prelude.append(assignment(name, "\"$" + name + ".\""));
      }
    }
    return this;
  }

  /** Returns the process, ready to start. */
  public ProcessBuilder builder() {
    String text = TypedBytes.forPlatform(command);
    if (text == null || !prelude.isEmpty()) {
      text =
          prelude
              + assignment("funes_command", "'" + escaped(command) + ".'")
              + "exec sh -c \"$funes_command\"";
    }
    return builder.command("sh", "-c", text);
  }

  /** Starts the command with this standard input and with the standard error of this process. */
  public Process start(byte @Nullable [] input) throws IOException {
    Process process = builder().redirectError(Redirect.INHERIT).start();
    feed(process, input);
    return process;
  }

  /** Writes to the standard input of a process in the background, and then closes it. */
  public static void feed(Process process, byte @Nullable [] input) {
    // The write blocks while the command does not read, which would pin a virtual thread.
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try (OutputStream in = process.getOutputStream()) {
            if (input != null) {
              in.write(input);
            }
          } catch (IOException e) {
            // The command need not read all of its input.
          }
        });
  }

  /** Kills a process and its descendants. */
  public static void kill(Process process) {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }

  /**
   * Returns whether a command failed while this process is being stopped. Ctrl-C often reaches the
   * command first, so after a signal this waits for up to a second.
   */
  public static boolean wasStopped(int exitCode, BooleanSupplier stopping)
      throws InterruptedException {
    for (int i = 0; i < 100 && SIGNALLED.contains(exitCode) && !stopping.getAsBoolean(); i++) {
      Thread.sleep(10);
    }
    return stopping.getAsBoolean();
  }

  /**
   * Returns shell code that assigns the output of printf. The format must end with a dot, which
   * protects trailing newlines from the substitution.
   */
  private static String assignment(String name, String quotedFormat) {
    return "%1$s=$(printf %2$s); %1$s=${%1$s%%.}; ".formatted(name, quotedFormat);
  }

  /**
   * Returns a printf format of only letters, digits and octal escapes, so data cannot become code.
   */
  private static String escaped(byte[] bytes) {
    StringBuilder escaped = new StringBuilder();
    for (byte b : bytes) {
      if (b > 0 && Character.isLetterOrDigit(b)) {
        escaped.append((char) b);
      } else {
        escaped.append("\\%03o".formatted(b));
      }
    }
    return escaped.toString();
  }

  private static byte[] withoutZeros(byte[] bytes) {
    ByteArrayOutputStream kept = new ByteArrayOutputStream(bytes.length);
    for (byte b : bytes) {
      if (b != 0) {
        kept.write(b);
      }
    }
    return kept.toByteArray();
  }
}

package dev.funes.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.cli.format.TypedBytes;
import dev.funes.client.ConsumedRecord;
import java.io.ByteArrayOutputStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One run of an {@code --exec} command for a record. The command and its variables reach the shell
 * byte for byte in any locale.
 */
public final class ShellCommand {
  /** Set by {@code bin/funes} when it overrides LC_ALL for the JVM; empty if LC_ALL was unset. */
  private static final String CALLER_LC_ALL = "FUNES_CALLER_LC_ALL";

  private final ProcessBuilder builder = new ProcessBuilder();
  private final Map<String, String> environment = builder.environment();
  private final byte[] command;
  // Shell code that sets the variables which the JVM cannot encode.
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
        prelude.append(assignment(name, bytes)).append("export ").append(name).append("; ");
      }
    }
    return this;
  }

  /** Returns the process, ready to start. */
  public ProcessBuilder builder() {
    String text = TypedBytes.forPlatform(command);
    if (text == null || !prelude.isEmpty()) {
      text = prelude + assignment("funes_command", command) + "exec sh -c \"$funes_command\"";
    }
    return builder.command("sh", "-c", text);
  }

  /**
   * Returns ASCII shell code that assigns the bytes. Only letters, digits and octal escapes are
   * quoted, so data cannot become code. The dot protects trailing newlines from the substitution.
   */
  private static String assignment(String name, byte[] bytes) {
    StringBuilder escaped = new StringBuilder();
    for (byte b : bytes) {
      if (b > 0 && Character.isLetterOrDigit(b)) {
        escaped.append((char) b);
      } else {
        escaped.append("\\%03o".formatted(b));
      }
    }
    return "%1$s=$(printf '%2$s.'); %1$s=${%1$s%%.}; ".formatted(name, escaped);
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

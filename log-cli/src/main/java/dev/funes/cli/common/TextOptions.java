package dev.funes.cli.common;

import dev.funes.cli.format.LineEnds;
import dev.funes.cli.format.LineSource;
import dev.funes.cli.format.TextInput;
import dev.funes.cli.format.Utf8Detector;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code --raw} and {@code --crlf}: how a command reads record data that may be Windows text. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the command is called
public final class TextOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--raw",
      description =
          "Read the input unchanged. By default, a byte order mark is removed and UTF-16 is"
              + " converted to UTF-8.")
  private boolean raw;

  @Option(
      names = "--crlf",
      description =
          "Remove the carriage return from Windows (CR LF) line endings. By default, it is"
              + " kept.")
  private boolean crlf;

  /** Rejects options that contradict each other. */
  public void check() {
    if (raw && crlf) {
      throw new ParameterException(spec.commandLine(), "--raw and --crlf are mutually exclusive");
    }
  }

  /** True if {@code --raw} was given. */
  public boolean isRaw() {
    return raw;
  }

  /** True if {@code --crlf} was given. */
  public boolean isCrlf() {
    return crlf;
  }

  /** Acts as {@code --crlf} does, unless {@code --raw} was given. */
  public void removeCarriageReturns() {
    crlf = !raw;
  }

  /** Reads the input as lines; the separator is null when lines have no key. */
  public LineSource lines(InputStream in, byte @Nullable [] keySeparator) {
    return new LineSource(
        raw ? in : new TextInput(in, TextInput.Content.LINES), keySeparator, lineEnds());
  }

  /**
   * Reads the input as one value. An oversized value is truncated to {@code bytesMax + 1} bytes.
   */
  public byte[] value(InputStream in, int bytesMax) throws IOException {
    byte[] bytes = (raw ? in : new TextInput(in, TextInput.Content.VALUE)).readNBytes(bytesMax + 1);
    // In binary data, CR LF is not a line end and deserves no warning.
    if (bytes.length > bytesMax || (!crlf && !Utf8Detector.isValid(bytes))) {
      return bytes;
    }
    LineEnds lineEnds = lineEnds();
    ByteArrayOutputStream value = new ByteArrayOutputStream(bytes.length);
    long line = 1;
    for (int at = 0; at < bytes.length; at++) {
      boolean endsLine = bytes[at] == '\r' && at + 1 < bytes.length && bytes[at + 1] == '\n';
      if (!endsLine || lineEnds.keepsCarriageReturn(line)) {
        value.write(bytes[at]);
      }
      line += bytes[at] == '\n' ? 1 : 0;
    }
    return value.toByteArray();
  }

  private LineEnds lineEnds() {
    return raw ? LineEnds.KEEP_CR : new TextLineEnds();
  }

  /** Applies {@code --crlf}, and warns once about carriage returns that stay in a value. */
  private final class TextLineEnds implements LineEnds {
    private boolean warned;

    @Override
    public boolean keepsCarriageReturn(long line) {
      if (!crlf && !warned) {
        warned = true;
        warn(
            "line "
                + line
                + " ends with CR LF, and the value keeps the carriage return; use --crlf to remove it");
      }
      return !crlf;
    }

    @Override
    public void foundOnlyCarriageReturns() {
      warn(
          "the input has carriage returns but no line feed, so it is one record; use tr '\\r' '\\n' to split it");
    }

    private void warn(String message) {
      PrintWriter err = spec.commandLine().getErr();
      err.println("warning: " + message + ", or --raw to silence this warning");
      err.flush();
    }
  }
}

package dev.funes.cli.common;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.funes.cli.format.BadInputException;
import dev.funes.cli.format.InputRecord;
import dev.funes.cli.format.LineRules;
import dev.funes.cli.format.LineSource;
import dev.funes.cli.format.Utf8Detector;
import dev.funes.utf8.Utf8Text;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code --raw} and {@code --crlf}: how a command reads record data that may be Windows text. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the command is called
public final class TextOptions {
  /** Records may be binary, so only the start of UTF-16 or UTF-32 is an error. */
  private static final Pattern WIDE_MARK = Pattern.compile("\\xFF\\xFE|(\\x00\\x00)?\\xFE\\xFF");

  private static final Pattern WIDE_LINES =
      Pattern.compile(WIDE_MARK + "|\\x00?([^\\x00-\\x08]\\x00){3}[^\\x00-\\x08]");

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--raw",
      description =
          "Read the input unchanged. By default, a byte order mark is removed, and UTF-16 is rejected.")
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
    return new LineSource(in, keySeparator, rules());
  }

  /**
   * Reads the input as one value. An oversized value is truncated to {@code bytesMax + 1} bytes.
   */
  public byte[] value(InputStream in, int bytesMax) throws IOException {
    byte[] bytes = in.readNBytes(bytesMax + 1);
    if (!raw && bytes.length <= bytesMax) {
      bytes = Arrays.copyOfRange(bytes, markLength(bytes, bytes.length, WIDE_MARK), bytes.length);
    }
    // In binary data, CR LF is not a line end and deserves no warning.
    if (bytes.length > bytesMax || (!crlf && !Utf8Detector.isValid(bytes))) {
      return bytes;
    }
    LineRules rules = rules();
    ByteArrayOutputStream value = new ByteArrayOutputStream(bytes.length);
    long line = 1;
    for (int at = 0; at < bytes.length; at++) {
      boolean endsLine = bytes[at] == '\r' && at + 1 < bytes.length && bytes[at + 1] == '\n';
      if (!endsLine || rules.keepsCarriageReturn(line)) {
        value.write(bytes[at]);
      }
      line += bytes[at] == '\n' ? 1 : 0;
    }
    return value.toByteArray();
  }

  private LineRules rules() {
    return raw ? LineRules.RAW : new TextLineRules();
  }

  private static int markLength(byte[] bytes, int length, Pattern rejected)
      throws BadInputException {
    if (rejected.matcher(new String(bytes, 0, Math.min(length, 8), ISO_8859_1)).lookingAt()) {
      throw new BadInputException(
          1, "the input is not UTF-8 text; save it as UTF-8, or keep its bytes with --raw");
    }
    return Utf8Text.markLength(bytes, 0, length);
  }

  /** Applies {@code --crlf}, and warns once of each kind of bytes that may be a mistake. */
  private final class TextLineRules implements LineRules {
    private boolean warned;
    private boolean warnedOfEncoding;

    @Override
    public int markLength(byte[] bytes, int length) throws BadInputException {
      return TextOptions.markLength(bytes, length, WIDE_LINES);
    }

    @Override
    public void read(InputRecord line) {
      if (!warnedOfEncoding && !(isText(line.key()) && isText(line.value()))) {
        warnedOfEncoding = true;
        warn(
            "line %d is not UTF-8 text, and keeps its bytes; use UTF-8 for text"
                .formatted(line.lineNumber()));
      }
    }

    private static boolean isText(byte @Nullable [] bytes) {
      return bytes == null || Utf8Detector.isValid(bytes);
    }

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

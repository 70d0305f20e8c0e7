package dev.funes.cli.common;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.funes.cli.format.BadInputException;
import dev.funes.cli.format.InputRecord;
import dev.funes.cli.format.LineRules;
import dev.funes.cli.format.LineSource;
import dev.funes.cli.format.Utf8Detector;
import dev.funes.utf8.Utf8Text;
import java.io.IOException;
import java.io.InputStream;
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

  private static final Pattern DOCUMENT_START =
      Pattern.compile("\\s*+(\\{|\\[\\s*+\\{?|\\[\\s*+\\{.*,)\\s*+");
  private static final String NOT_TEXT =
      "the input is not UTF-8 text; save it as UTF-8, or keep its bytes with --raw";

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--raw",
      description =
          "Read the input unchanged. By default, a byte order mark and the CR that ends a line are removed, and lines must be UTF-8.")
  private boolean raw;

  @Option(
      names = "--crlf",
      description = "Also change Windows (CR LF) line endings within a value to LF.")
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

  /**
   * Reads the input as lines.
   *
   * @param keySeparator null when lines have no key
   * @param rejectsDocuments true if the user may not know that the input is split into lines
   */
  public LineSource lines(
      InputStream in, byte @Nullable [] keySeparator, boolean rejectsDocuments) {
    return new LineSource(
        in, keySeparator, raw ? LineRules.RAW : new TextLineRules(rejectsDocuments));
  }

  /**
   * Reads the input as one value. An oversized value is truncated to {@code bytesMax + 1} bytes.
   */
  public byte[] value(InputStream in, int bytesMax) throws IOException {
    byte[] bytes = in.readNBytes(bytesMax + 1);
    if (!raw && bytes.length <= bytesMax) {
      bytes = Arrays.copyOfRange(bytes, markLength(bytes, bytes.length, WIDE_MARK), bytes.length);
    }
    return bytes.length > bytesMax || !crlf
        ? bytes
        : new String(bytes, ISO_8859_1).replace("\r\n", "\n").getBytes(ISO_8859_1);
  }

  private static int markLength(byte[] bytes, int length, Pattern rejected)
      throws BadInputException {
    if (rejected.matcher(new String(bytes, 0, Math.min(length, 8), ISO_8859_1)).lookingAt()) {
      throw new BadInputException(1, NOT_TEXT);
    }
    return Utf8Text.markLength(bytes, 0, length);
  }

  /** Rejects the input that would not give the records that its user sees in an editor. */
  private record TextLineRules(boolean rejectsDocuments) implements LineRules {
    @Override
    public int markLength(byte[] bytes, int length) throws BadInputException {
      return TextOptions.markLength(bytes, length, WIDE_LINES);
    }

    @Override
    public void read(InputRecord line) throws BadInputException {
      byte[] value = line.value();
      if (!isText(line.key()) || !isText(value)) {
        throw new BadInputException(line.lineNumber(), NOT_TEXT);
      }
      if (rejectsDocuments
          && line.lineNumber() == 1
          && line.key() == null
          && value != null
          && DOCUMENT_START.matcher(new String(value, ISO_8859_1)).matches()) {
        throw new BadInputException(
            1,
            "the input looks like JSON on several lines; use -f objects for a record per object, or -f lines for one per line");
      }
    }

    private static boolean isText(byte @Nullable [] bytes) {
      return bytes == null || Utf8Detector.isValid(bytes);
    }

    @Override
    public boolean keepsCarriageReturn() {
      return false;
    }

    @Override
    public void foundOnlyCarriageReturns() throws BadInputException {
      throw new BadInputException(
          1,
          "the input has carriage returns but no line feed; split it with tr '\\r' '\\n', or keep it as one record with --raw");
    }
  }
}

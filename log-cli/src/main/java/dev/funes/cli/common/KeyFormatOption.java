package dev.funes.cli.common;

import dev.funes.cli.format.TypedBytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** The option {@code --key-format} of the commands that search for a key. */
public final class KeyFormatOption {
  private static final Pattern ESCAPE = Pattern.compile("\\\\x(\\p{XDigit}{2})");

  enum Format {
    TEXT,
    LONG,
    INT,
    HEX,
    BASE64,
    ESCAPED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Option(
      names = "--key-format",
      paramLabel = "FORMAT",
      showDefaultValue = Visibility.NEVER,
      description =
          "How the key is given: text (the default), long or int for Kafka's binary numbers, hex, base64, or escaped as in \\xFF.")
  private Format format = Format.TEXT;

  public boolean isText() {
    return format == Format.TEXT;
  }

  /** Returns the bytes that an argument stands for. */
  public byte[] bytes(String key) {
    try {
      return switch (format) {
        case TEXT -> TypedBytes.encode(key);
        case LONG -> ByteBuffer.allocate(Long.BYTES).putLong(Long.parseLong(key)).array();
        case INT -> ByteBuffer.allocate(Integer.BYTES).putInt(Integer.parseInt(key)).array();
        case HEX -> HexFormat.of().parseHex(key.replaceFirst("^0[xX]", ""));
        case BASE64 -> Base64.getDecoder().decode(key);
        case ESCAPED ->
            ESCAPE
                .matcher(new String(TypedBytes.encode(key), StandardCharsets.ISO_8859_1))
                .replaceAll(match ->
                    Matcher.quoteReplacement(
                        Character.toString(HexFormat.fromHexDigits(match.group(1)))))
                .getBytes(StandardCharsets.ISO_8859_1);
      };
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          Terminal.printable("the key '%s' does not fit --key-format %s".formatted(key, format)),
          null,
          e);
    }
  }

  /** Returns advice for a key that was not found, or null. */
  public @Nullable String hint(String key) {
    boolean isNumber = key.matches("-?[0-9]{1,19}");
    return isText() && (isNumber || ESCAPE.matcher(key).find())
        ? "for a binary key, add --key-format " + (isNumber ? "long or int" : "escaped")
        : null;
  }
}

package dev.funes.http.records;

import dev.funes.http.web.HttpProblem;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes a body by its byte order mark, or else by its charset, or else as UTF-8. */
final class BodyText {
  private static final Pattern CHARSET =
      Pattern.compile(";\\s*charset\\s*=\\s*\"?([^\";\\s]*)\"?", Pattern.CASE_INSENSITIVE);
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  /** The mark of UTF-32LE begins with that of UTF-16LE, so the order matters. */
  private static final List<Charset> MARKED =
      List.of(
          StandardCharsets.UTF_8,
          StandardCharsets.UTF_32LE,
          StandardCharsets.UTF_32BE,
          StandardCharsets.UTF_16LE,
          StandardCharsets.UTF_16BE);

  private BodyText() {}

  /** Returns the text without a byte order mark. Throws a {@link HttpProblem} on invalid bytes. */
  static String decode(byte[] body, String contentType) {
    return decode(body, charset(body, contentType).orElse(StandardCharsets.UTF_8));
  }

  static String decode(byte[] body, Charset charset) {
    ByteBuffer bytes = ByteBuffer.wrap(body);
    try {
      String text = charset.newDecoder().decode(bytes).toString();
      return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    } catch (CharacterCodingException e) {
      throw HttpProblem.invalid(
          "body",
          "the body is not valid %s at byte %d; name its charset in Content-Type, or send it as application/octet-stream"
              .formatted(charset.name(), bytes.position() + 1));
    }
  }

  /** Returns the charset that the byte order mark or the content type names. */
  static Optional<Charset> charset(byte[] body, String contentType) {
    for (Charset charset : MARKED) {
      byte[] mark = BYTE_ORDER_MARK.getBytes(charset);
      if (Arrays.equals(mark, 0, mark.length, body, 0, Math.min(mark.length, body.length))) {
        return Optional.of(charset);
      }
    }
    Matcher named = CHARSET.matcher(contentType);
    try {
      return named.find() ? Optional.of(Charset.forName(named.group(1))) : Optional.empty();
    } catch (IllegalArgumentException e) {
      throw new HttpProblem(
          415,
          "UNSUPPORTED_MEDIA_TYPE",
          "the charset '" + named.group(1) + "' is not supported",
          "Content-Type",
          0);
    }
  }

  /** Returns the content type of the text after its conversion to UTF-8. */
  static String asUtf8(String contentType) {
    return CHARSET.matcher(contentType).replaceAll("; charset=utf-8");
  }
}

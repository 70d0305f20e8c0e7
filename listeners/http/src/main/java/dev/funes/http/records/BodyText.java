package dev.funes.http.records;

import dev.funes.http.web.HttpProblem;
import dev.funes.utf8.Utf8Text;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes a body by its charset, which is UTF-8 by default. */
final class BodyText {
  private static final Pattern CHARSET =
      Pattern.compile(";\\s*charset\\s*=\\s*\"?([^\";\\s]*)\"?", Pattern.CASE_INSENSITIVE);

  private BodyText() {}

  /** Returns the text without a byte order mark. Throws a {@link HttpProblem} on invalid bytes. */
  static String decode(byte[] body, String contentType) {
    return decode(body, charset(body, contentType).orElse(StandardCharsets.UTF_8));
  }

  static String decode(byte[] body, Charset charset) {
    ByteBuffer bytes = ByteBuffer.wrap(body);
    try {
      return Utf8Text.withoutMark(charset.newDecoder().decode(bytes).toString());
    } catch (CharacterCodingException e) {
      throw HttpProblem.invalid(
          "body",
          "the body is not valid %s at byte %d; name its charset in Content-Type, or send it as application/octet-stream"
              .formatted(charset.name(), bytes.position() + 1));
    }
  }

  /** UTF-8's byte order mark overrides the content type, as in browsers and in RFC 7303. */
  static Optional<Charset> charset(byte[] body, String contentType) {
    if (Utf8Text.markLength(body, 0, body.length) > 0) {
      return Optional.of(StandardCharsets.UTF_8);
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

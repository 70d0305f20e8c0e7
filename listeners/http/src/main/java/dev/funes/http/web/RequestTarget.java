package dev.funes.http.web;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The decoded URL of a request.
 *
 * @param authority the host and port of an absolute URL, which replace the Host header; else null
 * @param segments the parts of the path between slashes; the first is empty
 */
public record RequestTarget(
    @Nullable String authority, List<String> segments, Map<String, List<String>> query) {
  private static final Pattern URL =
      Pattern.compile("(?:(?i:https?)://([^/?]*+))?(/[^?]*+)(?:\\?(.*+))?", Pattern.DOTALL);

  /**
   * Decodes the second part of a request line.
   *
   * @param text one character per byte. Clients such as curl send UTF-8 without percent-encoding
   * @throws HttpProblem if it is malformed
   */
  public static RequestTarget parse(String text) {
    Matcher url = URL.matcher(text);
    if (!url.matches()) {
      throw HttpProblem.invalid("path", "the path must start with '/'");
    }
    List<String> segments =
        Stream.of(url.group(2).split("/", -1)).map(each -> decode("path", each)).toList();
    Map<String, List<String>> query = new LinkedHashMap<>();
    String pairs = url.group(3) == null ? "" : url.group(3).replace('+', ' ');
    for (String pair : pairs.split("&", -1)) {
      if (!pair.isEmpty()) {
        String[] parts = pair.split("=", 2);
        String name = decode("query", parts[0]);
        String value = parts.length == 1 ? "" : decode(name, parts[1]);
        query.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
      }
    }
    return new RequestTarget(url.group(1), segments, query);
  }

  private static String decode(String field, String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
    int i = 0;
    while (i < text.length()) {
      if (text.charAt(i) != '%') {
        bytes.write(text.charAt(i++));
      } else if (i + 2 < text.length()
          && HexFormat.isHexDigit(text.charAt(i + 1))
          && HexFormat.isHexDigit(text.charAt(i + 2))) {
        bytes.write(HexFormat.fromHexDigits(text, i + 1, i + 3));
        i += 3;
      } else {
        throw HttpProblem.invalid(
            field, field + " has a '%' without two hex digits; write a percent sign as %25");
      }
    }
    try {
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(ByteBuffer.wrap(bytes.toByteArray()))
          .toString();
    } catch (CharacterCodingException e) {
      throw HttpProblem.invalid(field, field + " is not valid UTF-8");
    }
  }
}

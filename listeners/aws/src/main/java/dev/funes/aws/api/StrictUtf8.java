package dev.funes.aws.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Optional;

/** Decodes the text of requests strictly, so that no message is stored with replaced bytes. */
public final class StrictUtf8 {
  private static final char REPLACEMENT = 0xFFFD;

  private StrictUtf8() {}

  /** Empty unless the first bytes are UTF-8. */
  public static Optional<String> decode(byte[] bytes, int length) {
    String text = new String(bytes, 0, length, UTF_8);
    return text.indexOf(REPLACEMENT) < 0
            || Arrays.equals(text.getBytes(UTF_8), Arrays.copyOf(bytes, length))
        ? Optional.of(text)
        : Optional.empty();
  }
}

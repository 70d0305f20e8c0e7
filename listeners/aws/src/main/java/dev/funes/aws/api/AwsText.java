package dev.funes.aws.api;

import dev.funes.gateway.GatewayException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/** The rules of AWS for text. */
public final class AwsText {
  private AwsText() {}

  /** True for the characters of XML 1.0, which are those that a message may contain. */
  public static boolean isAllowed(int c) {
    return c >= 0x20
        ? c < 0xD800 || (c >= 0xE000 && c <= 0xFFFD) || c >= 0x10000
        : c == '\t' || c == '\n' || c == '\r';
  }

  /** Returns the first code point that a message must not contain, or -1. */
  public static int firstForbidden(String text) {
    for (int i = 0; i < text.length(); ) {
      int c = text.codePointAt(i);
      if (!isAllowed(c)) {
        return c;
      }
      i += Character.charCount(c);
    }
    return -1;
  }

  /** Returns the bytes as text; empty unless they are UTF-8 of allowed characters. */
  public static Optional<String> decode(byte[] bytes) {
    return StrictUtf8.decode(bytes, bytes.length).filter(text -> firstForbidden(text) < 0);
  }

  /** Empty unless the text is a decimal integer within the bounds. */
  public static OptionalInt integer(String text, int min, int max) {
    try {
      int value = Integer.parseInt(text.strip());
      return value < min || value > max ? OptionalInt.empty() : OptionalInt.of(value);
    } catch (NumberFormatException e) {
      return OptionalInt.empty();
    }
  }

  /** Shortens and quotes a client's text for an error message. */
  public static String quoted(String text) {
    return "'" + GatewayException.shown(text) + "'";
  }

  /** Returns the digest in hexadecimal. */
  public static String md5(byte[] bytes) {
    return digest("MD5", bytes);
  }

  /** Returns the digest in hexadecimal. */
  public static String sha256(byte[] bytes) {
    return digest("SHA-256", bytes);
  }

  /** Returns a random UUID for a request or message. It is unique, but not secret. */
  public static String newId() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    return new UUID(
            (random.nextLong() & ~0xF000L) | 0x4000L, (random.nextLong() >>> 2) | Long.MIN_VALUE)
        .toString();
  }

  private static String digest(String algorithm, byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has " + algorithm, e);
    }
  }
}

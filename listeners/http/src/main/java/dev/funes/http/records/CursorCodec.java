package dev.funes.http.records;

import dev.funes.collect.LruCache;
import dev.funes.http.web.HttpProblem;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

/**
 * Converts cursors to text that fits into a URL. The text contains the cursor if it is small. A
 * larger one stays in memory until newer ones displace it, and the text is its hash. Thread-safe.
 */
final class CursorCodec {
  static final int LENGTH_MAX = 2_000;
  static final int STORED_BYTES_MAX = 32 << 20;

  /** Not a character of base64. */
  private static final String STORED_PREFIX = "~";

  private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();

  // Guarded by this.
  private final LruCache<String, byte[]> stored;

  CursorCodec(int storedBytesMax) {
    this.stored = new LruCache<>(storedBytesMax, bytes -> bytes.length);
  }

  String format(ReadCursor cursor) {
    byte[] bytes = cursor.encode();
    if (bytes.length <= LENGTH_MAX / 4 * 3) {
      return BASE64.encodeToString(bytes);
    }
    String name = STORED_PREFIX + BASE64.encodeToString(sha256(bytes));
    store(name, bytes);
    return name;
  }

  /**
   * Throws a {@link HttpProblem} if the text is not a cursor.
   *
   * @param field the parameter or header that has the text
   */
  ReadCursor parse(String field, String text) {
    ReadCursor cursor =
        ReadCursor.decode(text.startsWith(STORED_PREFIX) ? load(field, text) : bytes(text));
    if (cursor == null) {
      throw HttpProblem.invalid(field, field + " is not a cursor from an earlier response");
    }
    return cursor;
  }

  static HttpProblem expired(String field, String why) {
    return new HttpProblem(410, "CURSOR_EXPIRED", why + "; start again without " + field, field, 0);
  }

  private static byte[] bytes(String text) {
    try {
      return text.length() > LENGTH_MAX ? new byte[0] : Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      return new byte[0];
    }
  }

  private synchronized void store(String name, byte[] bytes) {
    stored.put(name, bytes);
  }

  private synchronized byte[] load(String field, String name) {
    byte[] bytes = stored.get(name);
    if (bytes == null) {
      throw expired(field, "the cursor belongs to another node, or is too old");
    }
    return bytes;
  }

  private static byte[] sha256(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}

package dev.funes.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;

/** Checks and steps that all kinds of store share. */
final class StoreCalls {
  /** Protects the heap from an object that is not the small one that the caller expects. */
  static final int WHOLE_BYTES_MAX = 256 << 20;

  private static final String NAME = "[a-zA-Z0-9_-][a-zA-Z0-9._-]{0,249}";
  private static final Pattern KEY = Pattern.compile(NAME + "(/" + NAME + ")*");

  private StoreCalls() {}

  static boolean isKey(String key) {
    return key.length() <= 800 && KEY.matcher(key).matches();
  }

  static String key(String key) {
    if (!isKey(key)) {
      throw new IllegalArgumentException("invalid object key: " + key);
    }
    return key;
  }

  static String prefix(String prefix) {
    if (!prefix.isEmpty()
        && !(prefix.endsWith("/") && isKey(prefix.substring(0, prefix.length() - 1)))) {
      throw new IllegalArgumentException("invalid object prefix: " + prefix);
    }
    return prefix;
  }

  static void checkWhole(String key, long sizeBytes) throws StoreException {
    if (sizeBytes > WHOLE_BYTES_MAX) {
      throw StoreException.damaged(key, "it is larger than " + WHOLE_BYTES_MAX + " bytes");
    }
  }

  /** Returns the buffer with the next bytes of an object, ready to be read. */
  static ByteBuffer next(
      String key, ByteSource source, long position, long sizeBytes, ByteBuffer buffer)
      throws StoreException {
    buffer.clear().limit((int) Math.min(buffer.capacity(), sizeBytes - position));
    try {
      source.read(position, buffer);
    } catch (IOException e) {
      throw new StoreException(
          StoreException.Kind.SOURCE,
          "cannot read the source of " + key + ": " + e.getMessage(),
          e);
    }
    return buffer.flip();
  }
}

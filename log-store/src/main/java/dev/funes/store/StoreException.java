package dev.funes.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A call of an {@link ObjectStore} failed. The message never contains a credential. */
public final class StoreException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Why the call failed. */
  public enum Kind {
    /** The object does not exist. */
    MISSING,
    /** The object is truncated or does not match its checksums. */
    DAMAGED,
    /** The store could not be reached, or rejected the call. */
    UNAVAILABLE,
    /** The {@link ByteSource} failed; its exception is the cause. */
    SOURCE
  }

  private final Kind kind;

  public StoreException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  /** Whether the store responded, and the object is missing or damaged. */
  public boolean isDamage() {
    return kind == Kind.MISSING || kind == Kind.DAMAGED;
  }

  public static StoreException damaged(String key, String problem) {
    return new StoreException(Kind.DAMAGED, "object " + key + " is damaged: " + problem, null);
  }

  public static StoreException missing(String key) {
    return new StoreException(Kind.MISSING, "object " + key + " does not exist", null);
  }

  static StoreException truncated(String key, long end) {
    return damaged(key, "it is shorter than " + end + " bytes");
  }
}

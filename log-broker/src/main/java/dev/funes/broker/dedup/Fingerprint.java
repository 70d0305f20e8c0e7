package dev.funes.broker.dedup;

import dev.funes.record.LogRecord;
import dev.funes.record.MessageHeaders;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.jspecify.annotations.Nullable;

/** 96 bits of the SHA-256 hash of a deduplication id. */
record Fingerprint(long high, int low) {
  static Fingerprint of(byte[] id) {
    try {
      ByteBuffer hash = ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(id));
      return new Fingerprint(hash.getLong(), hash.getInt());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /** Returns null if the record has no deduplication id. */
  static @Nullable Fingerprint of(LogRecord record) {
    byte[] id = MessageHeaders.deduplicationId(record.headers());
    return id == null ? null : of(id);
  }
}

package dev.funes.broker.dedup;

import dev.funes.record.LogRecord;
import dev.funes.record.MessageHeaders;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.jspecify.annotations.Nullable;

/** 96 bits of the SHA-256 hash of a deduplication id. */
record DeduplicationFingerprint(long high, int low) {
  static DeduplicationFingerprint of(byte[] id) {
    try {
      ByteBuffer hash = ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(id));
      return new DeduplicationFingerprint(hash.getLong(), hash.getInt());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /** Returns null if the record has no deduplication id. */
  static @Nullable DeduplicationFingerprint of(LogRecord record) {
    byte[] id = MessageHeaders.deduplicationId(record.headers());
    return id == null ? null : of(id);
  }
}

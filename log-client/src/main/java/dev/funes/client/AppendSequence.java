package dev.funes.client;

import org.jspecify.annotations.Nullable;

/** The producer id and sequence number for a partition's next atomic append. Not thread-safe. */
final class AppendSequence {
  private @Nullable ProducerIdentity identity;
  private @Nullable ProducerIdentity abandoned;
  private int next;

  /** Null until {@link #begin}. */
  @Nullable ProducerIdentity identity() {
    return identity;
  }

  int next() {
    return next;
  }

  /** Returns the identity that must not be reused, or null. */
  @Nullable ProducerIdentity abandoned() {
    return abandoned;
  }

  /** Starts at sequence number 0 with a new producer id. */
  void begin(ProducerIdentity fresh) {
    identity = fresh;
    next = 0;
  }

  /** Advances the sequence number past a batch that was appended. */
  void advance(int recordCount) {
    next = (next + recordCount) & Integer.MAX_VALUE;
  }

  /** Discards the identity, because the next sequence number is no longer known. */
  void abandon() {
    if (identity != null) { // Otherwise keep the previously abandoned identity.
      abandoned = identity;
      identity = null;
    }
  }
}

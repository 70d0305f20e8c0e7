package dev.funes.broker.queue.engine.rows;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A range that has been passed over, and is only on disk (ADR 138).
 *
 * @param taker who may lease the range next: {@link #NO_TAKER}, {@link #ANYONE} or the {@linkplain
 *     #hash hash} of a holder. It may be out of date while the range's key is in the window
 */
public record PassedRow(UnsettledRange range, long taker) {
  public static final long NO_TAKER = 0;
  public static final long ANYONE = 1;

  public static long hash(String holder) {
    return KeyHash.of(holder.getBytes(UTF_8));
  }

  /** The offset by which the row is stored. */
  public long last() {
    return range.to() - 1;
  }

  /** True for an undelivered record behind its key. */
  boolean isBlocked() {
    return taker == NO_TAKER
        && range.key() != 0
        && range.equals(UnsettledRange.unread(range.from(), range.key(), range.traits()));
  }
}

package dev.funes.broker.quota;

import java.util.function.LongSupplier;

/**
 * The bytes that one principal has moved in one direction, as a token bucket that may go into debt.
 * Time pays for the bytes in the order in which they were charged, and saves up for at most one
 * second. A <em>position</em> is the total that had been charged at some moment. Thread-safe.
 */
final class ByteAccount {
  private final LongSupplier rate;
  private final LongSupplier nanos;
  private long charged;
  private double paid = Double.POSITIVE_INFINITY;
  private long paidNanos;

  /**
   * @param rate the current quota in bytes per second; 0 if there is none
   */
  ByteAccount(LongSupplier rate, LongSupplier nanos) {
    this.rate = rate;
    this.nanos = nanos;
    this.paidNanos = nanos.getAsLong();
  }

  long bytesPerSecond() {
    return rate.getAsLong();
  }

  /** Returns the position after the bytes. */
  synchronized long charge(long bytes) {
    pay(bytesPerSecond());
    charged += bytes;
    return charged;
  }

  synchronized long position() {
    return charged;
  }

  /** How long it takes at the current quota until a position is paid for; 0 if it is. */
  synchronized long delayMillis(long position) {
    long bytesPerSecond = bytesPerSecond();
    pay(bytesPerSecond);
    return position <= paid ? 0 : (long) Math.ceil((position - paid) * 1_000 / bytesPerSecond);
  }

  /** True if a new account would be the same. */
  synchronized boolean isIdle() {
    long bytesPerSecond = bytesPerSecond();
    pay(bytesPerSecond);
    return paid >= (double) charged + bytesPerSecond;
  }

  private void pay(long bytesPerSecond) {
    long now = nanos.getAsLong();
    double earned = (now - paidNanos) / 1e9 * bytesPerSecond;
    paid =
        bytesPerSecond == 0
            ? Double.POSITIVE_INFINITY
            : Math.min(paid + earned, (double) charged + bytesPerSecond);
    paidNanos = now;
  }
}

package dev.funes.cli.perf;

/**
 * The send times of one client. Clients are interleaved so that all sends are evenly spaced.
 *
 * @param ratePerSecond the total rate of all clients; positive
 * @param clients the number of clients
 * @param client the index of this client, from 0
 */
record SendSchedule(double ratePerSecond, int clients, int client) {
  private static final double NANOS = 1e9;

  SendSchedule {
    if (!(ratePerSecond > 0)) {
      throw new IllegalArgumentException("expected a rate above 0, was " + ratePerSecond);
    }
  }

  /** Returns when this client's record n (from 0) is due, in nanoseconds after the start. */
  long dueNanos(long n) {
    // A double is exact to far below a nanosecond for the length of any run.
    return (long) ((n * (double) clients + client) * NANOS / ratePerSecond);
  }

  /** How many records of this client are due before that time after the start. */
  long dueBefore(long nanos) {
    long n = Math.max(0, (long) ((nanos * ratePerSecond / NANOS - client) / clients));
    while (dueNanos(n) < nanos) {
      n++;
    }
    while (n > 0 && dueNanos(n - 1) >= nanos) {
      n--;
    }
    return n;
  }
}

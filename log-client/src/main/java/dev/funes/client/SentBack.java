package dev.funes.client;

import org.jspecify.annotations.Nullable;

/** The result of {@link QueueAdmin#sendBack}. Immutable. */
public final class SentBack {
  private final long count;
  private final String problem;

  SentBack(long count, String problem) {
    this.count = count;
    this.problem = problem;
  }

  /** Returns the number of dead letters that were sent back. */
  public long count() {
    return count;
  }

  /** Returns why selected dead letters may remain; null if none does. */
  public @Nullable String problem() {
    return problem.isEmpty() ? null : problem;
  }

  @Override
  public String toString() {
    return "SentBack[count=" + count + ", problem=" + problem() + "]";
  }
}

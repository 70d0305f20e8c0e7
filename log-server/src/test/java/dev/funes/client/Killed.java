package dev.funes.client;

/** Lets tests of other packages end a consumer as a killed process does. */
public final class Killed {
  private Killed() {}

  /** Closes the connections without committing or leaving the group. Thread-safe. */
  public static void kill(Consumer consumer) {
    consumer.abort();
  }
}

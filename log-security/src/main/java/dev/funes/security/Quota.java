package dev.funes.security;

/** The limits of one principal on each node. A value of 0 is not set. */
public record Quota(long produceBytesPerSecond, long fetchBytesPerSecond, int connections) {
  public static final Quota NONE = new Quota(0, 0, 0);

  /** Takes the values that are not set from another quota. */
  public Quota orElse(Quota defaults) {
    return new Quota(
        produceBytesPerSecond > 0 ? produceBytesPerSecond : defaults.produceBytesPerSecond,
        fetchBytesPerSecond > 0 ? fetchBytesPerSecond : defaults.fetchBytesPerSecond,
        connections > 0 ? connections : defaults.connections);
  }
}

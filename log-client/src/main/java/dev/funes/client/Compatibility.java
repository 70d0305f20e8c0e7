package dev.funes.client;

/**
 * What a new version of a subject must satisfy. A transitive mode compares it with every version,
 * and the others with the latest one.
 */
public enum Compatibility {
  NONE,
  /** The new version can read data that was written with the old one. */
  BACKWARD,
  BACKWARD_TRANSITIVE,
  /** The old version can read data that was written with the new one. */
  FORWARD,
  FORWARD_TRANSITIVE,
  /** Both backward and forward. */
  FULL,
  FULL_TRANSITIVE,
  /** A mode from a newer node. It is not valid in a request. */
  UNKNOWN
}

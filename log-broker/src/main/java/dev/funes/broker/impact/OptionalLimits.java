package dev.funes.broker.impact;

/** Compares limits for which -1 means no limit. */
final class OptionalLimits {
  private OptionalLimits() {}

  static boolean isLower(long limit, long other) {
    return limit >= 0 && (other < 0 || limit < other);
  }
}

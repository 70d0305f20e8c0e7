package dev.funes.client;

/** How serious a {@link Finding} is, in ascending order. */
public enum Severity {
  /** Nothing needs to be done. */
  OK,
  /** Something is degraded or at risk. */
  WARNING,
  /** Something does not work. */
  PROBLEM;

  /** A level from a newer server counts as a problem. */
  static Severity of(dev.funes.proto.v1.Severity severity) {
    return switch (severity) {
      case SEVERITY_OK -> OK;
      case SEVERITY_WARNING -> WARNING;
      case SEVERITY_PROBLEM, UNRECOGNIZED -> PROBLEM;
    };
  }
}

package dev.funes.chaos.history;

/** The marks that record what the nodes say about a cluster in which a path is broken. */
public final class StatusMarks {
  /** A node called the cluster healthy. */
  public static final String HEALTHY = "healthy-despite-fault";

  /** A node called the cluster unhealthy. */
  public static final String UNHEALTHY = "unhealthy-during-fault";

  /** A node did not respond. */
  public static final String UNKNOWN = "no-status-during-fault";

  private StatusMarks() {}
}

package dev.funes.cli.common;

/** What the exit code of a command tells a script. The numbers are stable. */
public final class ExitCode {
  public static final int OK = 0;

  /** It did not work, for a reason that none of the other codes names. */
  public static final int FAILED = 1;

  /** The command line or the input is wrong and will stay wrong. */
  public static final int USAGE = 2;

  /** There is no such topic, partition, consumer group, offset or file. */
  public static final int NOT_FOUND = 3;

  /** It exists already, or somebody else is at it. */
  public static final int CONFLICT = 4;

  /** No node could be reached, or none answered in time. */
  public static final int UNREACHABLE = 5;

  /** A request has no reply yet; it may come later. */
  public static final int NO_REPLY = 6;

  /** The credentials were rejected, or the principal may not do this. */
  public static final int DENIED = 7;

  /** The cluster answered, and is not healthy. */
  public static final int UNHEALTHY = 10;

  /** {@code acl test} found that the access rules do not allow the operation. */
  public static final int NOT_ALLOWED = 11;

  private ExitCode() {}
}

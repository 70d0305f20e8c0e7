package dev.funes.cli.common;

/** The exit codes of commands. The numbers are stable. */
public final class ExitCode {
  public static final int OK = 0;

  /** A failure that no other code covers. */
  public static final int FAILED = 1;

  /** The arguments or the input are invalid, so a retry will not help. */
  public static final int USAGE = 2;

  /** There is no such topic, partition, consumer group, offset or file. */
  public static final int NOT_FOUND = 3;

  /** The object already exists, or another client or operation is using it. */
  public static final int CONFLICT = 4;

  /** No node was reachable, or none responded in time. */
  public static final int UNREACHABLE = 5;

  /** A request has no reply yet; it may come later. */
  public static final int NO_REPLY = 6;

  /** The credentials were rejected, or the principal may not do this. */
  public static final int DENIED = 7;

  /** The cluster responded but is unhealthy. */
  public static final int UNHEALTHY = 10;

  /** {@code acl test} found that the access rules do not allow the operation. */
  public static final int NOT_ALLOWED = 11;

  private ExitCode() {}
}

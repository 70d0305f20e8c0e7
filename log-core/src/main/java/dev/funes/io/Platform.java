package dev.funes.io;

/** The operating system, where its file systems differ. */
public final class Platform {
  /** Only the testkit starts a node there. */
  public static final boolean IS_WINDOWS = System.getProperty("os.name", "").startsWith("Windows");

  private Platform() {}
}

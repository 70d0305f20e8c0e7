package dev.funes.log;

/**
 * Recovery for a thread whose read of fetched bytes failed with an IllegalStateException, because
 * the segment was deleted.
 */
public final class UnmappedRead {
  private UnmappedRead() {}

  /**
   * Call it before the thread goes on. If a mapping is closed in the middle of an access, JDK 25
   * also interrupts the reading thread, whose next file operation or wait would then fail. A real
   * interrupt at that moment is lost, so a thread must not rely on interrupts alone to stop.
   */
  public static void recover() {
    var _ = Thread.interrupted();
  }
}

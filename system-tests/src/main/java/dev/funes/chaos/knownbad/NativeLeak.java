package dev.funes.chaos.knownbad;

import java.lang.foreign.Arena;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs inside a node of {@link KnownBad#NATIVE_LEAK}, and leaks small blocks of native memory at a
 * steady rate. Only this class file is copied to the node, so it can use nothing but the JDK.
 */
public final class NativeLeak implements Runnable {
  /** The other nodes do not leak, and so show that the check has no false alarm. */
  static final int NODE = 1;

  private static final long TOTAL_BYTES = 50L << 20;
  private static final Duration TOTAL_TIME = Duration.ofMinutes(30);
  private static final int BLOCK_BYTES = 1 << 10;

  private NativeLeak() {}

  /** Called when a node starts. */
  public static void start() {
    if (System.getProperty("sun.java.command", "").endsWith("--node " + NODE)) {
      Thread.ofPlatform().daemon().name("native-leak").start(new NativeLeak());
    }
  }

  @Override
  public void run() {
    long begin = System.nanoTime();
    for (long leaked = 0; leaked < TOTAL_BYTES; leaked += BLOCK_BYTES) {
      while ((double) (System.nanoTime() - begin) / TOTAL_TIME.toNanos() * TOTAL_BYTES < leaked) {
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
      }
      var _ = Arena.global().allocate(BLOCK_BYTES);
    }
  }
}

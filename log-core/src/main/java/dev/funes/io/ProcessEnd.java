package dev.funes.io;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Terminates the process immediately with the C library's {@code _exit}. {@link Runtime#halt} waits
 * for threads in native calls, which always takes 0.3 s in a node, and up to ten seconds for the
 * JIT compiler. Other threads keep running meanwhile.
 *
 * <p>All resources are allocated in advance, because memory, threads or file descriptors may be
 * exhausted when the exit is needed. Thread-safe.
 */
public final class ProcessEnd {
  private final int status;
  private final @Nullable MethodHandle exit;
  private final CountDownLatch exiting = new CountDownLatch(1);

  private ProcessEnd(int status, @Nullable MethodHandle exit) {
    this.status = status;
    this.exit = exit;
  }

  /**
   * Links the native call and starts a watchdog thread.
   *
   * @param graceMillis the time after {@link #begin} at which the process exits unconditionally
   */
  public static ProcessEnd prepare(int status, long graceMillis) {
    ProcessEnd end = new ProcessEnd(status, link());
    Thread.ofPlatform()
        .daemon()
        .name("process-end")
        .start(() -> {
          try {
            end.exiting.await();
            TimeUnit.MILLISECONDS.sleep(graceMillis);
          } catch (InterruptedException e) {
            return; // Nothing interrupts this thread.
          }
          end.now();
        });
    return end;
  }

  /** Starts the grace period in which the process can log why it exits. */
  public void begin() {
    exiting.countDown();
  }

  /** Exits the process, and does not return. */
  public void now() {
    MethodHandle call = exit;
    if (call != null) {
      try {
        call.invokeExact(status);
      } catch (Throwable e) {
        // Fall back to Runtime.halt.
      }
    }
    Runtime.getRuntime().halt(status);
  }

  @SuppressWarnings("restricted") // A well-known call of the C library, with its C signature.
  private static @Nullable MethodHandle link() {
    Linker linker = Linker.nativeLinker();
    return linker
        .defaultLookup()
        .find("_exit")
        .map(address -> linker.downcallHandle(address, FunctionDescriptor.ofVoid(JAVA_INT)))
        .orElse(null);
  }
}

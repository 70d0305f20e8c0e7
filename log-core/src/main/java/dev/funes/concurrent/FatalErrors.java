package dev.funes.concurrent;

import java.lang.Thread.UncaughtExceptionHandler;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the node when a thread gets a {@link VirtualMachineError}, most importantly the {@link
 * InternalError} that reports an I/O error on a memory-mapped page. Otherwise only that thread or
 * request would fail, and the node would keep running with state that it cannot trust.
 */
public final class FatalErrors implements UncaughtExceptionHandler {
  private static final Logger LOG = LoggerFactory.getLogger(FatalErrors.class);

  private final BiConsumer<String, Throwable> stopNode;

  /** Creates the default uncaught exception handler for a process that runs one node. */
  public FatalErrors(BiConsumer<String, Throwable> stopNode) {
    this.stopNode = stopNode;
  }

  /**
   * If a caught exception or one of its causes is fatal, passes that error to the current thread's
   * uncaught exception handler.
   */
  public static void raise(@Nullable Throwable caught) {
    for (Throwable cause = caught; cause != null; cause = cause.getCause()) {
      if (isFatal(cause)) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, cause);
        return;
      }
    }
  }

  /** A stack overflow affects only one request, so it is not fatal. */
  private static boolean isFatal(Throwable failure) {
    return failure instanceof VirtualMachineError && !(failure instanceof StackOverflowError);
  }

  @Override
  public void uncaughtException(Thread thread, Throwable failure) {
    if (isFatal(failure)) {
      stopNode.accept("thread " + thread.getName() + " failed: " + failure, failure);
    } else {
      LOG.error("thread {} terminated with an uncaught exception", thread.getName(), failure);
    }
  }
}

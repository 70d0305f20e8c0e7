package dev.funes.concurrent;

/**
 * Signals that another thread has closed a resource in normal operation. A background task that
 * throws it has not failed: it skips one run.
 */
public class ResourceClosedException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  public ResourceClosedException(String message) {
    super(message);
  }
}

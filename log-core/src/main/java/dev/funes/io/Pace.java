package dev.funes.io;

/** Throttles background I/O. */
@FunctionalInterface
public interface Pace {
  Pace UNLIMITED = bytes -> {};

  /** Accounts for bytes that were read or written, and blocks until the caller may continue. */
  void spent(long bytes) throws InterruptedException;
}

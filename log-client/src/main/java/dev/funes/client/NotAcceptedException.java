package dev.funes.client;

import org.jspecify.annotations.Nullable;

/** The cause of a failed call that no node has executed. Its message is for the user. */
final class NotAcceptedException extends Exception {
  private static final long serialVersionUID = 1L;

  NotAcceptedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}

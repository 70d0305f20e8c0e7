package dev.funes.state;

import dev.funes.concurrent.ResourceClosedException;

/** The state was closed, because the node is stopping or a newer checkpoint replaces it. */
public final class StateClosedException extends ResourceClosedException {
  private static final long serialVersionUID = 1;

  StateClosedException(String message) {
    super(message);
  }
}

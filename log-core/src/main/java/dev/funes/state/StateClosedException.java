package dev.funes.state;

/** The state was closed, because the node is stopping or a newer checkpoint replaces it. */
public final class StateClosedException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  StateClosedException(String message) {
    super(message);
  }
}

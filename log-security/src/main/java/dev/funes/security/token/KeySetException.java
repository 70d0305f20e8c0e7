package dev.funes.security.token;

/** A key set cannot be used. The message continues the name of its file or URL. */
final class KeySetException extends Exception {
  private static final long serialVersionUID = 1;
  private static final int LENGTH_MAX = 300;

  /** The problem may quote a server's response, so it is shortened and made printable. */
  KeySetException(String problem) {
    super(problem.substring(0, Math.min(problem.length(), LENGTH_MAX)).replaceAll("[^ -~]", "?"));
  }
}

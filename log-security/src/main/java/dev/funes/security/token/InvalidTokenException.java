package dev.funes.security.token;

/** A token is rejected. The message gives the reason and quotes no part of the token. */
public final class InvalidTokenException extends Exception {
  private static final long serialVersionUID = 1;

  InvalidTokenException(String problem) {
    super("the token " + problem, null, false, false);
  }
}

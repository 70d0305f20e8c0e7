package dev.funes.security.token;

/** A token is rejected. The message gives the reason and quotes no part of the token. */
public final class InvalidTokenException extends Exception {
  private static final long serialVersionUID = 1;

  private final boolean hasUnknownKey;

  InvalidTokenException(String problem) {
    this(problem, false);
  }

  private InvalidTokenException(String problem, boolean hasUnknownKey) {
    super("the token " + problem, null, false, false);
    this.hasUnknownKey = hasUnknownKey;
  }

  static InvalidTokenException unknownKey() {
    return new InvalidTokenException("is not signed by a known key", true);
  }

  /** True if the token may be accepted after {@link TokenVerifier#refreshKeys}. */
  public boolean hasUnknownKey() {
    return hasUnknownKey;
  }
}

package dev.funes.security.token;

import org.jspecify.annotations.Nullable;

/** A token is rejected. The message gives the reason, and quotes only the token's issuer. */
public final class InvalidTokenException extends Exception {
  private static final long serialVersionUID = 1;

  private static final int ISSUER_CHARS_MAX = 200;

  private final String problem;
  private final boolean hasUnknownKey;

  InvalidTokenException(String problem) {
    this(problem, false);
  }

  private InvalidTokenException(String problem, boolean hasUnknownKey) {
    super("the token " + problem, null, false, false);
    this.problem = problem;
    this.hasUnknownKey = hasUnknownKey;
  }

  static InvalidTokenException unknownKey() {
    return new InvalidTokenException("is not signed by a known key", true);
  }

  static InvalidTokenException otherIssuer() {
    return new InvalidTokenException("is from another issuer (claim iss)");
  }

  /** Adds the issuer that the token claims, if any. */
  InvalidTokenException from(@Nullable String issuer) {
    return issuer == null
        ? this
        : new InvalidTokenException(
            problem + "; its issuer is '" + escaped(issuer) + "'", hasUnknownKey);
  }

  /** True if the token may be accepted after {@link TokenVerifier#refreshKeys}. */
  public boolean hasUnknownKey() {
    return hasUnknownKey;
  }

  /** Anyone can choose this text, and it ends up in logs, headers and terminals. */
  private static String escaped(String text) {
    StringBuilder shown = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      if (shown.length() >= ISSUER_CHARS_MAX) {
        return shown + "...";
      }
      char c = text.charAt(i);
      if (c >= ' ' && c <= '~' && "'\"\\<>".indexOf(c) < 0) {
        shown.append(c);
      } else {
        shown.append("\\u%04x".formatted((int) c));
      }
    }
    return shown.toString();
  }
}

package dev.funes.security.oidc;

/** A login or its renewal has failed. The message is for the user, and quotes no secret. */
public final class SignOnException extends Exception {
  private static final long serialVersionUID = 1;

  private final boolean isFinal;

  private SignOnException(String message, boolean isFinal) {
    super(message, null, false, false);
    this.isFinal = isFinal;
  }

  public static SignOnException rejected(String message) {
    return new SignOnException(message, true);
  }

  public static SignOnException unavailable(String message) {
    return new SignOnException(message, false);
  }

  /** False if nothing was decided, because the provider or the cluster could not be asked. */
  public boolean isFinal() {
    return isFinal;
  }

  public String reason() {
    return String.valueOf(getMessage());
  }
}

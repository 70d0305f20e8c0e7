package dev.funes.aws.auth;

/** A request whose sender is not identified, with the error that AWS returns for it. */
public final class AuthenticationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String code;

  AuthenticationException(int status, String code, String message) {
    super(message, null, false, false);
    this.status = status;
    this.code = code;
  }

  static AuthenticationException incomplete(String message) {
    return new AuthenticationException(400, "IncompleteSignature", message);
  }

  static AuthenticationException mismatch(String message) {
    return new AuthenticationException(403, "SignatureDoesNotMatch", message);
  }

  /** The HTTP status: 400, 403, or 503 if the client should try again. */
  public int status() {
    return status;
  }

  /** AWS's error code, such as {@code SignatureDoesNotMatch}. */
  public String code() {
    return code;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}

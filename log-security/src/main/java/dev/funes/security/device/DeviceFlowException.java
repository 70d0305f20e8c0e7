package dev.funes.security.device;

/** A failure at the identity provider. It has no cause, whose message could quote the provider. */
public final class DeviceFlowException extends Exception {
  private static final long serialVersionUID = 1;
  private static final int TEXT_LENGTH_MAX = 600;

  /** What the user can do about it. */
  public enum Kind {
    /** The provider is down, and a later attempt may succeed. */
    UNAVAILABLE,
    /** The login was denied, or has expired or been revoked. The user must log in again. */
    ENDED,
    /** The provider or the client is set up wrongly. */
    INVALID
  }

  private final Kind kind;

  DeviceFlowException(Kind kind, String message) {
    super(printable(message));
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  /** Makes text from the provider safe for a terminal. */
  static String printable(String text) {
    String cut =
        text.length() > TEXT_LENGTH_MAX ? text.substring(0, TEXT_LENGTH_MAX) + "..." : text;
    return cut.replaceAll("[^ -~]", "?");
  }
}

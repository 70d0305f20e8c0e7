package dev.funes.schema;

/** A schema is malformed, exceeds a limit or uses an unsupported feature. */
public final class InvalidSchemaException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public InvalidSchemaException(String message) {
    super(SafeText.line(message), null, false, false);
  }
}

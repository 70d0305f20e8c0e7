package dev.funes.broker.schema;

/** A value does not fit the schema of its topic. The message names neither topic nor subject. */
final class MismatchException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  MismatchException(String message) {
    super(message, null, false, false);
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}

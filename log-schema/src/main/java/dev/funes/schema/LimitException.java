package dev.funes.schema;

/** A limit was exceeded. Code that tries alternatives must not continue with the next one. */
public final class LimitException extends InvalidValueException {
  private static final long serialVersionUID = 1;

  public LimitException(String reason) {
    super(reason);
  }

  // The path to a limit is long and does not help.
  @Override
  public InvalidValueException in(String name) {
    return this;
  }
}

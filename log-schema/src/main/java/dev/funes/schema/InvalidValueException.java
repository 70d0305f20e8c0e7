package dev.funes.schema;

/**
 * A value does not match its schema or exceeds a limit. The message is one short line, such as
 * {@code field items[2].price: expected a number}.
 */
public sealed class InvalidValueException extends RuntimeException permits LimitException {
  private static final long serialVersionUID = 1;

  private final String field;
  private final String reason;

  public InvalidValueException(String reason) {
    this("", reason);
  }

  public InvalidValueException(String field, String reason) {
    super(null, null, false, false);
    this.field = field;
    this.reason = reason;
  }

  /** The path of the field, or an empty string if the problem concerns the whole value. */
  public String field() {
    return SafeText.line(field);
  }

  /** The cause, without the field. */
  public String reason() {
    return SafeText.line(reason);
  }

  @Override
  public String getMessage() {
    return field.isEmpty() ? reason() : "field " + field() + ": " + reason();
  }

  /** The same problem, as seen from the parent of the field {@code name}. */
  public InvalidValueException in(String name) {
    String separator = field.isEmpty() || field.startsWith("[") ? "" : ".";
    return new InvalidValueException(SafeText.brief(name) + separator + field, reason);
  }

  /** The same problem, as seen from the array that has the item {@code index}. */
  public InvalidValueException at(long index) {
    return in("[" + index + "]");
  }
}

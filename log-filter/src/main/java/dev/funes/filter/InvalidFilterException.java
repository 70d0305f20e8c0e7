package dev.funes.filter;

/** Thrown for an invalid expression. The one-line message gives the location and the problem. */
public final class InvalidFilterException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  private final int line;
  private final int column;

  InvalidFilterException(int line, int column, String problem) {
    super(line + ":" + column + ": " + problem);
    this.line = line;
    this.column = column;
  }

  /** Returns the 1-based line. */
  public int line() {
    return line;
  }

  /** Returns the 1-based column, in characters. */
  public int column() {
    return column;
  }
}

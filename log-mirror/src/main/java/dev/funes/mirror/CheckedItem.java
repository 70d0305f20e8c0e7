package dev.funes.mirror;

/**
 * The result of comparing one named part of a source, such as a subject, with its copy.
 *
 * @param detail may be empty, unless there is a difference
 */
public record CheckedItem(String name, Result result, String detail) {
  /** Only a difference makes a command fail. */
  public enum Result {
    SAME,
    EXCLUDED,
    DIFFERENT
  }

  static CheckedItem same(String name, String detail) {
    return new CheckedItem(name, Result.SAME, detail);
  }

  static CheckedItem excluded(String name, String detail) {
    return new CheckedItem(name, Result.EXCLUDED, detail);
  }

  static CheckedItem different(String name, String detail) {
    return new CheckedItem(name, Result.DIFFERENT, detail);
  }

  public boolean differs() {
    return result == Result.DIFFERENT;
  }
}

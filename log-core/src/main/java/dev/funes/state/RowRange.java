package dev.funes.state;

/**
 * The rows of a table from one key up to, but not including, another. The arrays must not change.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record RowRange(StateTable table, byte[] from, byte[] end) {
  /** The rows whose keys start with the prefix. */
  public static RowRange withPrefix(StateTable table, byte[] prefix) {
    return new RowRange(table, prefix, StateKeys.after(prefix));
  }
}

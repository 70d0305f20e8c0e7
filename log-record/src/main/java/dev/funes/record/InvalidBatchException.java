package dev.funes.record;

/** Thrown when a record batch is malformed or corrupt. */
public final class InvalidBatchException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private final String field;
  private int expansionLimit;

  public InvalidBatchException(String field, String message) {
    super(field + ": " + message);
    this.field = field;
  }

  InvalidBatchException(String field, String message, Throwable cause) {
    super(field + ": " + message, cause);
    this.field = field;
  }

  /** For a compressed batch that may be well-formed, but exceeds the reader's size limit. */
  static InvalidBatchException expandsBeyond(int bytesMax) {
    var failure =
        new InvalidBatchException(
            "batch.records", "the uncompressed size exceeds the limit of " + bytesMax + " bytes");
    failure.expansionLimit = bytesMax;
    return failure;
  }

  /** The limit that the uncompressed records exceed; 0 if the batch has another problem. */
  int expansionLimit() {
    return expansionLimit;
  }

  /**
   * Returns the name of the invalid field, such as {@code batch.length}, {@code batch.crc} or
   * {@code record.length}.
   */
  public String field() {
    return field;
  }
}

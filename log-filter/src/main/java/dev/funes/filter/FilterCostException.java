package dev.funes.filter;

/** Thrown when evaluating a record exceeds a cost limit. The message names the record. */
public final class FilterCostException extends RuntimeException {
  private static final long serialVersionUID = 1;

  FilterCostException(String message) {
    super(message);
  }
}

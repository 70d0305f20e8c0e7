package dev.funes.replication.command;

/** Thrown for bytes that are not a valid encoding. */
public final class MalformedEntryException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  public MalformedEntryException(String message) {
    super(message);
  }
}

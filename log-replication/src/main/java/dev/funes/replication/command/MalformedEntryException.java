package dev.funes.replication.command;

/** Bytes that this version of the codec never wrote. */
public final class MalformedEntryException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  public MalformedEntryException(String message) {
    super(message);
  }
}

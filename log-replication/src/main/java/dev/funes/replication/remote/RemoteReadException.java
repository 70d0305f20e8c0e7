package dev.funes.replication.remote;

/** The object store cannot serve a read now. The message is meant for the client. */
public final class RemoteReadException extends RuntimeException {
  private static final long serialVersionUID = 1;

  RemoteReadException(String reason) {
    super(
        "the records are only in the object store, which cannot be read: " + reason,
        null,
        false,
        false);
  }
}

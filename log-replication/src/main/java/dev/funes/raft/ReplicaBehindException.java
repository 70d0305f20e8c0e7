package dev.funes.raft;

/** A replica has a backlog of entries to apply. The condition is temporary. */
public final class ReplicaBehindException extends RaftUnavailableException {

  private static final long serialVersionUID = 1;

  public ReplicaBehindException(String message) {
    super(message);
  }
}

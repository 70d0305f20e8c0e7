package dev.funes.raft;

/** A node is shutting down, so it will neither accept leadership nor count towards a quorum. */
public final class NodeStoppingException extends RaftUnavailableException {

  private static final long serialVersionUID = 1;

  public NodeStoppingException(String message) {
    super(message);
  }
}

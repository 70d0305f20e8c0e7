package dev.funes.raft;

/** A node is shutting down, so it takes no leadership and will be part of no quorum. */
public final class NodeStoppingException extends RaftUnavailableException {

  private static final long serialVersionUID = 1;

  public NodeStoppingException(String message) {
    super(message);
  }
}

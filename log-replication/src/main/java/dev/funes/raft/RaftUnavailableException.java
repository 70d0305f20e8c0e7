package dev.funes.raft;

import java.io.IOException;

/** An operation on a Raft group failed for lack of a leader or quorum, or timed out. */
public class RaftUnavailableException extends IOException {

  private static final long serialVersionUID = 1;

  public RaftUnavailableException(String message) {
    super(message);
  }

  public RaftUnavailableException(String message, Throwable cause) {
    super(message, cause);
  }
}

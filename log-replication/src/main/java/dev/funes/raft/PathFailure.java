package dev.funes.raft;

/** Why a network path is broken. */
public enum PathFailure {
  NO_RESPONSE("new connections get no response"),
  UNKNOWN_HOST("its host name does not resolve"),
  REFUSED("connections are refused, although the node is running"),
  NO_DATA("connections open, but carry no data"),
  LARGE_PACKETS_LOST("large packets are lost");

  private final String description;

  PathFailure(String description) {
    this.description = description;
  }

  public String describe() {
    return description;
  }
}

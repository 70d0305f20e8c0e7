package dev.funes.raft;

/** A port on which a node serves the other nodes. */
public enum PeerPort {
  /** Forwarded requests. */
  PORT("port"),

  /** Votes, read barriers and the start of replication. */
  RAFT_PORT("raft-port"),

  /** Raft entries and heartbeats. */
  ENTRIES_PORT("entries-port");

  private final String setting;

  PeerPort(String setting) {
    this.setting = setting;
  }

  /** The name of the port in the configuration. */
  public String setting() {
    return setting;
  }
}

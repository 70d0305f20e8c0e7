package dev.funes.raft.paths;

/** The result of one probe of one port. */
enum ProbeOutcome {
  /** A small and a large message passed in both directions. */
  ECHOED,

  /** The TCP handshake completed, and nothing was sent. */
  CONNECTED,

  /** The host did not respond in time, or there is no route to it. */
  NO_RESPONSE,

  UNKNOWN_HOST,

  REFUSED,

  /** The host accepted the connection, but nothing responded, as when the process is paused. */
  SILENT,

  /** Small messages pass, but a large one did not. */
  LARGE_PACKETS_LOST,

  /** Something else has the port, the node closed the connection, or the probe failed locally. */
  INCONCLUSIVE
}

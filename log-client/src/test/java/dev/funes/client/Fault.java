package dev.funes.client;

/** What a {@link FakeNode} does to one produce request. */
enum Fault {
  NONE,
  /** Not written; the client must retry. */
  BUSY,
  /** Written, with the response UNKNOWN_OUTCOME. */
  WRITTEN_UNKNOWN,
  /** Not written, with the response UNKNOWN_OUTCOME. */
  DROPPED_UNKNOWN,
  /** Written, and the stream breaks before the response. */
  WRITTEN_BREAK,
  /** The stream breaks before the write. */
  BREAK,
  /** Not written: another node leads. */
  NOT_LEADER,
  /** Written, without a response. */
  WRITTEN_SILENCE,
  /** Rejected permanently. */
  CORRUPT,
  /** The producer's state has expired. */
  FORGET_PRODUCER
}

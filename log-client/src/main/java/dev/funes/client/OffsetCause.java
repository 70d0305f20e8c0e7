package dev.funes.client;

/** The reason for a change of committed offsets. The names are stable. */
public enum OffsetCause {
  /** A consumer committed its progress. */
  COMMIT,
  /** The offsets were reset. */
  RESET,
  /** An earlier change was undone. */
  UNDO,
  /** The offsets were imported. */
  IMPORT,
  /** The offsets were copied from another group. */
  COPY,
  /** The offsets were deleted, on request or with their topic. */
  DELETE,
  /** The cluster reported a cause that this client version does not know. */
  OTHER
}

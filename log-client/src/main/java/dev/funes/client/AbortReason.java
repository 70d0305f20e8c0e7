package dev.funes.client;

/** Why a transaction was aborted. */
public enum AbortReason {
  /** Its producer aborted it. */
  PRODUCER,
  /** It was open for longer than its timeout. */
  TIMEOUT,
  /** An operator aborted it. */
  OPERATOR,
  /** Its transactional id was initialized again while it was open. */
  FENCED,
  /** The node reported a reason that this client does not know. */
  UNKNOWN
}

package dev.funes.log;

/** How much of a log is read when it is restored. The active segment is always read in full. */
public enum RestoreVerification {
  /**
   * Verifies the batch headers of sealed segments against the checksum in the checkpoint. This
   * covers lengths, offsets, order and truncation. Payloads are verified when they are read.
   */
  HEADERS,
  /** Every byte of every segment. */
  EVERYTHING
}

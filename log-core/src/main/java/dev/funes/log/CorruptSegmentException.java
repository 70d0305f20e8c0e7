package dev.funes.log;

/** Thrown when a lookup in a partition log reaches a corrupt batch. */
public final class CorruptSegmentException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient BatchCorruption corruption;

  public CorruptSegmentException(BatchCorruption corruption) {
    super(corruption.toString());
    this.corruption = corruption;
  }

  public BatchCorruption corruption() {
    return corruption;
  }
}

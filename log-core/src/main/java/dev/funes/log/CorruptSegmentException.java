package dev.funes.log;

/** Thrown when a lookup in a partition log reaches a corrupt batch. */
public final class CorruptSegmentException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Corruption corruption;

  public CorruptSegmentException(Corruption corruption) {
    super(corruption.toString());
    this.corruption = corruption;
  }

  public Corruption corruption() {
    return corruption;
  }
}

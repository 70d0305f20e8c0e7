package dev.funes.client;

/** The records of a partition that are only in the object store. Immutable. */
public final class RemoteRecords {
  private final long localStartOffset;
  private final long sizeBytes;

  RemoteRecords(long localStartOffset, long sizeBytes) {
    this.localStartOffset = localStartOffset;
    this.sizeBytes = sizeBytes;
  }

  /** Returns the offset after them, which is the first one on the nodes. */
  public long localStartOffset() {
    return localStartOffset;
  }

  /** Returns the size of their segments. {@link PartitionDescription#sizeBytes} excludes it. */
  public long sizeBytes() {
    return sizeBytes;
  }
}

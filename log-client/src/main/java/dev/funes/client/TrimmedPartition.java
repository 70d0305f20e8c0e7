package dev.funes.client;

/**
 * The result of trimming one partition.
 *
 * @param partition the partition number
 * @param previousStartOffset the log start offset before the trim
 * @param logStartOffset the log start offset after the trim
 * @param endOffset the next offset to be written, at the time of the trim
 */
public record TrimmedPartition(
    int partition, long previousStartOffset, long logStartOffset, long endOffset) {

  /**
   * Returns the number of records that the trim deletes. It is an upper bound if the partition is
   * compacted or has transaction markers.
   */
  public long deletedRecords() {
    return logStartOffset - previousStartOffset;
  }
}

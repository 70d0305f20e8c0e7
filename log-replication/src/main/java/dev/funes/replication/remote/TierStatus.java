package dev.funes.replication.remote;

/**
 * The figures of tiered storage on one node. Those of segments cover the partitions that it leads.
 *
 * @param remoteBytes the segments that are only in the object store
 * @param backlogBytes the closed segments that wait for their upload
 */
public record TierStatus(
    long remoteBytes,
    long backlogBytes,
    long uploadedBytes,
    long uploadFailures,
    long downloadedBytes,
    long downloadFailures,
    long cacheBytes,
    long deletedObjects,
    long sweepFailures,
    boolean isFailing,
    long unreadableSegments) {
  /** Of a node without an object store. */
  public static final TierStatus NONE = new TierStatus(0, 0, 0, 0, 0, 0, 0, 0, 0, false, 0);
}

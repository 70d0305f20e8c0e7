package dev.funes.broker;

import dev.funes.cluster.PartitionId;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The sizes and the traffic of the cluster's partitions. Thread-safe. */
public interface PartitionLoads {
  /**
   * The figures of one partition.
   *
   * @param sizeBytes of the local segments on the leader
   * @param bytesPerSecond written and read by clients
   */
  record Load(long sizeBytes, double bytesPerSecond) {
    public static final Load NONE = new Load(0, 0);
  }

  /**
   * Completes with sizes that the leaders report after this call, within a few seconds. The result
   * may lack empty partitions. Fails with UNAVAILABLE if the figures of a leader are missing.
   */
  CompletableFuture<Map<PartitionId, Load>> measure();

  /** Returns the size that the partition's leader last reported, or -1 if it is unknown. */
  long sizeBytes(PartitionId partition);
}

package dev.funes.replication.scrub;

import dev.funes.cluster.PartitionId;
import dev.funes.log.BatchSource;

/** Provides other replicas' copies of batches that are corrupt on this node. */
@FunctionalInterface
public interface ReplicaBatches {
  /** Returns a source that reads the partition from its other replicas. */
  BatchSource of(PartitionId partition);
}

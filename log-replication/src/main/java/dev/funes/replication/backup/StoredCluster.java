package dev.funes.replication.backup;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.log.PartitionCheckpoint;
import dev.funes.state.KeyedState;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.function.BiConsumer;

/** The state of a cluster in a backup, or on the disk of a surviving node. */
public interface StoredCluster {
  /** The time at which the cluster had this state. */
  long timeMillis();

  Collection<Topic> topics();

  Catalog catalog();

  /** Whether the state shows that the cluster ran with security. */
  boolean wasSecure();

  /** Visits each data Raft group. Its keyed state is open only during the visit. */
  void forEachRaftGroup(BiConsumer<KeyedState, Map<PartitionId, PartitionCheckpoint>> visitor)
      throws IOException;
}

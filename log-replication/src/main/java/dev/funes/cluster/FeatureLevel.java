package dev.funes.cluster;

import org.jspecify.annotations.Nullable;

/**
 * The feature levels at which a node serves. A node stops at a Raft log entry that it cannot read,
 * so a new command or stored format belongs to a level and is used only once {@link
 * ClusterView#featureLevel()} has reached it. The proposer checks the level. A cluster below {@link
 * #OLDEST} is migrated when its nodes start.
 */
public final class FeatureLevel {
  /** The lowest level at which a node serves: that of the previous release. */
  public static final int OLDEST = 18;

  /** Adds the restore of the state of queues, and of deduplication ids. */
  public static final int RESTORED_STATE = 19;

  /** Adds the commands and stored values with which confirmed messages are kept by default. */
  public static final int KEPT_MESSAGES = 19;

  /** Adds the stored progress of replays into a topic. */
  public static final int COPY_PROGRESS = 19;

  /** The highest level that this build supports. */
  public static final int SUPPORTED = 19;

  private FeatureLevel() {}

  /** Returns why a node cannot join a cluster that is at a level, or null if it can. */
  public static @Nullable String problem(NodeId node, int supported, int level) {
    return supported >= level
        ? null
        : "node %s supports only feature level %d, but the cluster is at level %d; upgrade the node first"
            .formatted(node, supported, level);
  }
}

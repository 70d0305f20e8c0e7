package dev.funes.cluster;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The progress of adding data Raft groups. They are added one at a time, and never removed.
 *
 * @param target Raft groups are added while the cluster has fewer than this
 * @param founding true while the last Raft group has not had a leader. It gets no partitions
 *     meanwhile, and does not move, because its replicas are its first voters
 */
public record RaftGroupGrowth(int target, boolean founding) {
  public static final RaftGroupGrowth NONE = new RaftGroupGrowth(0, false);

  public static final int RAFT_GROUPS_MAX = 1_000;

  public RaftGroupGrowth {
    if (target < 0 || target > RAFT_GROUPS_MAX) {
      throw new IllegalArgumentException(
          "a cluster has at most " + RAFT_GROUPS_MAX + " data raft groups, was " + target);
    }
  }

  /** Asks for this many data Raft groups in total. A lower number than exist stops the growth. */
  public static Placement withTarget(Placement placement, int target) {
    int stored = target > placement.dataRaftGroupCount() ? target : 0;
    return placement.withGrowth(
        placement.dataReplicas(), new RaftGroupGrowth(stored, placement.growth().founding()));
  }

  /** Adds the next Raft group, which these nodes are to found. */
  public static Placement withFounding(Placement placement, List<NodeId> founders) {
    Map<RaftGroupId, List<NodeId>> replicas = new TreeMap<>(placement.dataReplicas());
    replicas.put(new RaftGroupId(replicas.size() + 1), founders);
    return placement.withGrowth(replicas, new RaftGroupGrowth(placement.growth().target(), true));
  }

  /** Lets the last Raft group take partitions. */
  public static Placement withFounded(Placement placement) {
    return placement.withGrowth(
        placement.dataReplicas(), new RaftGroupGrowth(placement.growth().target(), false));
  }
}

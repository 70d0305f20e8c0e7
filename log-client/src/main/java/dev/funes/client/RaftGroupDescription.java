package dev.funes.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of a Raft group and its replicas.
 *
 * @param raftGroup 0 for the metadata Raft group; data Raft groups are numbered from 1
 * @param leader the leader, or null if there is none or it is unknown
 * @param term the Raft term
 * @param replicas the status of each replica
 * @param partitionCount the number of partitions that the Raft group replicates
 * @param placement the desired and actual placement
 */
public record RaftGroupDescription(
    int raftGroup,
    @Nullable NodeAddress leader,
    long term,
    List<RaftReplicaDescription> replicas,
    int partitionCount,
    RaftGroupPlacement placement) {
  /** Copies the list. */
  // Written out: javac drops the @Nullable of the components from a compact constructor.
  public RaftGroupDescription(
      int raftGroup,
      @Nullable NodeAddress leader,
      long term,
      List<RaftReplicaDescription> replicas,
      int partitionCount,
      RaftGroupPlacement placement) {
    this.raftGroup = raftGroup;
    this.leader = leader;
    this.term = term;
    this.replicas = List.copyOf(replicas);
    this.partitionCount = partitionCount;
    this.placement = placement;
  }
}

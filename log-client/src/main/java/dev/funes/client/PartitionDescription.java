package dev.funes.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The placement, offsets and size of a partition. The offsets and size come from the node that
 * served the request, or from the leader if that node has no replica. They are null if neither
 * could provide them.
 *
 * @param partition the partition number
 * @param raftGroup the Raft group that replicates the partition
 * @param leader the leader, or null if there is none or it is unknown
 * @param replicas the nodes that hold a replica
 * @param logStartOffset the offset of the oldest retained record
 * @param endOffset the next offset to be written
 * @param sizeBytes the size of one replica on disk
 */
public record PartitionDescription(
    int partition,
    int raftGroup,
    @Nullable NodeAddress leader,
    List<NodeAddress> replicas,
    @Nullable Long logStartOffset,
    @Nullable Long endOffset,
    @Nullable Long sizeBytes) {
  /** Copies the list. */
  // Written out: javac drops the @Nullable of the components from a compact constructor.
  public PartitionDescription(
      int partition,
      int raftGroup,
      @Nullable NodeAddress leader,
      List<NodeAddress> replicas,
      @Nullable Long logStartOffset,
      @Nullable Long endOffset,
      @Nullable Long sizeBytes) {
    this.partition = partition;
    this.raftGroup = raftGroup;
    this.leader = leader;
    this.replicas = List.copyOf(replicas);
    this.logStartOffset = logStartOffset;
    this.endOffset = endOffset;
    this.sizeBytes = sizeBytes;
  }
}

package dev.funes.transaction;

import dev.funes.cluster.PartitionId;
import dev.funes.state.GroupOffset;

/**
 * An offset that a consumer group commits if the producer's open transaction commits.
 *
 * @param memberId the member on whose behalf it was staged; empty for a non-member
 * @param generation the generation of the native group at that time; otherwise 0
 */
public record StagedOffset(long producerId, GroupOffset offset, String memberId, long generation) {
  public PartitionId partition() {
    return new PartitionId(offset.topicId(), offset.partition());
  }

  /** True if it was staged before a member received the partition in this generation. */
  public boolean precedesGrant(String grantee, long grantedGeneration) {
    return generation < grantedGeneration || (!memberId.isEmpty() && !memberId.equals(grantee));
  }
}

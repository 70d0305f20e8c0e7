package dev.funes.broker.group;

import dev.funes.cluster.PartitionId;
import dev.funes.proto.v1.DescribeGroupResponse;
import java.util.Map;
import java.util.Set;

/**
 * The part of a group's description that depends on its kind.
 *
 * @param description lacks the name, the coordinator and the partitions
 * @param subscribed every partition that a member reads or is about to
 */
record MembershipDescription(
    DescribeGroupResponse description,
    Set<PartitionId> subscribed,
    Map<PartitionId, Owner> owners) {
  record Owner(String memberId, boolean revoking) {}
}

package dev.funes.replication.node;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.security.Roles;
import dev.funes.security.SecurityView;

/**
 * The estimated heap of some definitions.
 *
 * @param everywhereBytes taken on every node
 * @param replicaBytes taken on a node that leads all data Raft groups, as it may after failures
 */
public record HeapCost(long everywhereBytes, long replicaBytes) {
  public static final HeapCost NONE = new HeapCost(0, 0);
  public static final HeapCost TOPIC = new HeapCost(1 << 10, 0);
  public static final HeapCost PARTITION = new HeapCost(128, 3 << 10);

  /** For each partition of a queue's topic. */
  public static final HeapCost QUEUE_PARTITION = new HeapCost(0, 4 << 10);

  /** A stored or transient queue, without its partitions. */
  public static final HeapCost QUEUE = new HeapCost(5 << 10, 0);

  /** An entry is also kept parsed and indexed. */
  public static final HeapCost CATALOG_BYTE = new HeapCost(4, 0);

  /** A user, access rule, access key, quota, role or member of a role. */
  public static final HeapCost SECURITY_ENTRY = new HeapCost(768, 0);

  static HeapCost of(ClusterView view, Catalog catalog, long queuePartitions) {
    return of(view.security())
        .plus(TOPIC, view.topics().size())
        .plus(PARTITION, view.partitionCount())
        .plus(QUEUE_PARTITION, queuePartitions)
        .plus(QUEUE, catalog.count(CatalogKind.QUEUE) + catalog.count(CatalogKind.TAP))
        .plus(CATALOG_BYTE, catalog.sizeBytes());
  }

  public static HeapCost of(SecurityView view) {
    int entries =
        view.users().size() + view.acls().size() + view.accessKeys().size() + view.quotas().size();
    Roles roles = view.roles();
    return NONE.plus(
        SECURITY_ENTRY, (long) entries + roles.size() + roles.ruleCount() + roles.memberCount());
  }

  public HeapCost plus(HeapCost each, long count) {
    return new HeapCost(
        everywhereBytes + count * each.everywhereBytes, replicaBytes + count * each.replicaBytes);
  }

  /** Assumes that partitions are spread evenly over the Raft groups. */
  long bytesOn(NodeId node, Placement placement) {
    return everywhereBytes
        + replicaBytes * placement.dataRaftGroupsOf(node).size() / placement.dataRaftGroupCount();
  }
}

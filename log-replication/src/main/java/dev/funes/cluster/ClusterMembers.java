package dev.funes.cluster;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The membership state in the metadata Raft group, apart from node addresses.
 *
 * @param founded true once the placement is stored. Until then each node takes it from its
 *     configuration, and it cannot change
 * @param dataIds the id of each registered node's data directory. A restored node has a {@link
 *     #reservation} until it registers
 * @param duties the duties other than {@link NodeDuty.Active}
 * @param retired the ids of removed nodes. They are never reused, so that a removed node's messages
 *     cannot be mistaken for a new node's
 * @param balancing true while Raft groups are being rebalanced; cleared when they are balanced
 * @param uuid distinguishes clusters with the same name, such as a restored one and its source;
 *     empty until the metadata leader has chosen one
 */
public record ClusterMembers(
    boolean founded,
    Map<NodeId, String> dataIds,
    Map<NodeId, NodeDuty> duties,
    Set<NodeId> retired,
    boolean balancing,
    String uuid) {

  private static final String RESERVATION_END = "-0000-000000000000";

  /** The state of a new cluster. */
  public static final ClusterMembers NONE =
      new ClusterMembers(false, Map.of(), Map.of(), Set.of(), false, "");

  public ClusterMembers {
    dataIds = Collections.unmodifiableSortedMap(new TreeMap<>(dataIds));
    SortedMap<NodeId, NodeDuty> special = new TreeMap<>(duties);
    special.values().removeIf(NodeDuty::isActive);
    duties = Collections.unmodifiableSortedMap(special);
    retired = Collections.unmodifiableSortedSet(new TreeSet<>(retired));
  }

  /** Returns the id of a node's data directory, or an empty string if it has not registered. */
  public String dataId(NodeId node) {
    return dataIds.getOrDefault(node, "");
  }

  /**
   * Returns the data id that a restore stores for every node. It reserves the node for a directory
   * whose id has the same upper half. No directory has this id, because it lacks the variant bits.
   */
  public static String reservation(long fingerprint) {
    return new UUID(fingerprint, 0).toString();
  }

  public static boolean isReservation(String dataId) {
    return dataId.endsWith(RESERVATION_END);
  }

  /** Whether a node may register with a data directory. */
  public boolean admits(NodeId node, String dataId) {
    String known = dataId(node);
    return known.isEmpty() || admits(known, dataId);
  }

  /** Whether a stored id is that of a directory, or a reservation for it. */
  public static boolean admits(String known, String dataId) {
    return known.equals(dataId)
        || (isReservation(known)
            && known.regionMatches(0, dataId, 0, known.length() - RESERVATION_END.length()));
  }

  public NodeDuty duty(NodeId node) {
    return duties.getOrDefault(node, new NodeDuty.Active());
  }

  public ClusterMembers withFounded() {
    return new ClusterMembers(true, dataIds, duties, retired, balancing, uuid);
  }

  public ClusterMembers withUuid(String chosen) {
    return new ClusterMembers(founded, dataIds, duties, retired, balancing, chosen);
  }

  public ClusterMembers withDataId(NodeId node, String dataId) {
    SortedMap<NodeId, String> changed = new TreeMap<>(dataIds);
    changed.put(node, dataId);
    return new ClusterMembers(founded, changed, duties, retired, balancing, uuid);
  }

  public ClusterMembers withDuty(NodeId node, NodeDuty duty) {
    SortedMap<NodeId, NodeDuty> changed = new TreeMap<>(duties);
    changed.put(node, duty);
    return new ClusterMembers(founded, dataIds, changed, retired, balancing, uuid);
  }

  public ClusterMembers withBalancing(boolean now) {
    return new ClusterMembers(founded, dataIds, duties, retired, now, uuid);
  }

  /** Removes a node's state and retires its id. */
  public ClusterMembers withRetired(NodeId node) {
    SortedMap<NodeId, String> otherIds = new TreeMap<>(dataIds);
    otherIds.remove(node);
    SortedMap<NodeId, NodeDuty> otherDuties = new TreeMap<>(duties);
    otherDuties.remove(node);
    SortedSet<NodeId> more = new TreeSet<>(retired);
    more.add(node);
    return new ClusterMembers(founded, otherIds, otherDuties, more, balancing, uuid);
  }
}

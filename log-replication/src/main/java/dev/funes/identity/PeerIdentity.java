package dev.funes.identity;

import static java.util.Objects.requireNonNull;

import dev.funes.cluster.ClusterMembers;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The history that a node's data belongs to. Nodes work together only if their identities {@link
 * #agreesWith agree}.
 *
 * @param cluster the cluster's name
 * @param uuid the cluster's UUID; empty until the node knows one
 * @param predecessor the UUID of the cluster that this one was recovered from, {@link #NO_UUID} if
 *     it had none, or empty
 * @param directories the data directories that the node knows, including its own
 * @param downtimes the node's latest downtimes, oldest first
 */
public record PeerIdentity(
    String cluster,
    String uuid,
    String predecessor,
    NodeEndpoint node,
    Stage stage,
    Map<NodeId, Directory> directories,
    List<Downtime> downtimes) {
  public static final String NO_UUID = "none";

  private static final int DOWNTIMES_MAX = 8;

  /** Keeps the header of a large cluster without a UUID below gRPC's limit. */
  private static final int SENT_DIRECTORIES_MAX = 64;

  /** How far a node has come. */
  public enum Stage {
    /** It began with an empty directory, and has not registered. */
    NEW,
    /** It began with a restored directory, and has not registered. */
    RESTORED,
    /** The metadata has its directory. */
    MEMBER
  }

  /**
   * A node's data directory.
   *
   * @param dataId may be a {@link ClusterMembers#reservation}
   * @param seenMillis a time at which it was in use, by its own node's clock; 0 if none is known.
   *     That node fsyncs the time before it sends it
   */
  public record Directory(String dataId, long seenMillis) {
    boolean matches(String other) {
      return ClusterMembers.admits(dataId, other) || ClusterMembers.admits(other, dataId);
    }
  }

  /** From the last time that a directory has stored to its next start, excluding both. */
  public record Downtime(long fromMillis, long toMillis) {}

  public PeerIdentity {
    directories = Collections.unmodifiableSortedMap(new TreeMap<>(directories));
    downtimes =
        List.copyOf(
            downtimes.subList(Math.max(0, downtimes.size() - DOWNTIMES_MAX), downtimes.size()));
    if (!directories.containsKey(node.id())) {
      throw new IllegalArgumentException("the directory of node " + node.id() + " is missing");
    }
  }

  public static PeerIdentity ofEmpty(String cluster, NodeEndpoint node, String dataId) {
    return new PeerIdentity(
        cluster, "", "", node, Stage.NEW, Map.of(node.id(), new Directory(dataId, 0)), List.of());
  }

  public NodeId id() {
    return node.id();
  }

  public Directory own() {
    return requireNonNull(directories.get(id()));
  }

  public boolean isMember() {
    return stage == Stage.MEMBER;
  }

  public boolean isRecovered() {
    return !predecessor.isEmpty();
  }

  /** The cluster, for messages. */
  public String label() {
    return cluster + (uuid.isEmpty() ? " (no UUID)" : " (" + uuid + ")");
  }

  /** Whether both have one history. Symmetric. */
  public boolean agreesWith(PeerIdentity other) {
    return accepts(other) && other.accepts(this);
  }

  private boolean accepts(PeerIdentity other) {
    if (!cluster.equals(other.cluster) || knowsOtherDataOf(other) || knowsLaterStateOf(other)) {
      return false;
    }
    if (isRecovered() || (!uuid.isEmpty() && !other.uuid.isEmpty())) {
      return uuid.equals(other.uuid);
    }
    if (stage == Stage.RESTORED && other.isMember() && !other.directories.containsKey(id())) {
      return false;
    }
    // The majorities of two foundings share a node id, which had another directory in each.
    return other.directories.entrySet().stream()
        .noneMatch(each -> knowsOtherThan(each.getKey(), each.getValue().dataId));
  }

  public boolean hasUuidOf(PeerIdentity other) {
    return !uuid.isEmpty() && uuid.equals(other.uuid);
  }

  /** Whether this node knows the other's node id with a different directory. */
  boolean knowsOtherDataOf(PeerIdentity other) {
    return knowsOtherThan(other.id(), other.own().dataId);
  }

  private boolean knowsOtherThan(NodeId id, String dataId) {
    Directory known = directories.get(id);
    return known != null && !known.matches(dataId);
  }

  /** Whether this node knows the very directory that the other has, or a copy of it. */
  public boolean knowsDataOf(PeerIdentity other) {
    Directory known = directories.get(other.id());
    return known != null && known.dataId.equals(other.own().dataId);
  }

  /** True if the other's directory is an older copy: it was seen in use during a downtime. */
  boolean knowsLaterStateOf(PeerIdentity other) {
    long seen = knowsDataOf(other) ? requireNonNull(directories.get(other.id())).seenMillis : 0;
    return other.downtimes.stream()
        .anyMatch(each -> each.fromMillis < seen && seen < each.toMillis);
  }

  /** Whether this node's cluster was recovered from the other's. */
  boolean succeeds(PeerIdentity other) {
    return other.isMember() && predecessor.equals(other.uuid.isEmpty() ? NO_UUID : other.uuid);
  }

  /** Leaves out the directories that a peer does not need for its check. */
  PeerIdentity sentTo(NodeId peer) {
    Map<NodeId, Directory> sent = new TreeMap<>();
    directories.forEach((id, directory) -> {
      if (id.equals(id())
          || id.equals(peer)
          || (uuid.isEmpty() && sent.size() < SENT_DIRECTORIES_MAX)) {
        sent.put(id, directory);
      }
    });
    return withDirectories(sent);
  }

  /** The identity before a start, whose downtime has no end yet. */
  public PeerIdentity whileDown() {
    return withDowntime(Long.MAX_VALUE);
  }

  public PeerIdentity startedAt(long nowMillis) {
    long start = Math.max(nowMillis, own().seenMillis + 1);
    return withDowntime(start).runningAt(start);
  }

  public PeerIdentity runningAt(long nowMillis) {
    return with(id(), new Directory(own().dataId, Math.max(nowMillis, own().seenMillis)));
  }

  private PeerIdentity withDowntime(long toMillis) {
    List<Downtime> all = new ArrayList<>(downtimes);
    if (own().seenMillis > 0) {
      all.add(new Downtime(own().seenMillis, toMillis));
    }
    return new PeerIdentity(cluster, uuid, predecessor, node, stage, directories, all);
  }

  /** Remembers the directory of a peer that agrees and, without a UUID, those that it knows. */
  public PeerIdentity having(PeerIdentity peer) {
    Map<NodeId, Directory> all = new TreeMap<>(directories);
    if (uuid.isEmpty()) {
      peer.directories.forEach((id, each) -> all.putIfAbsent(id, new Directory(each.dataId, 0)));
    }
    all.put(peer.id(), peer.own());
    all.put(id(), own());
    return withDirectories(all);
  }

  /** Adds what the node's metadata says. A replay of older metadata takes nothing back. */
  public PeerIdentity having(ClusterMembers members) {
    Map<NodeId, Directory> all = new TreeMap<>(directories);
    members
        .dataIds()
        .forEach((id, dataId) ->
            all.merge(
                id,
                new Directory(dataId, 0),
                (known, stored) -> ClusterMembers.admits(dataId, known.dataId) ? known : stored));
    all.keySet().removeAll(members.retired());
    all.put(id(), own());
    String registered = members.dataId(id());
    Stage next = stage;
    if (!isMember() && ClusterMembers.admits(registered, own().dataId)) {
      next = ClusterMembers.isReservation(registered) ? Stage.RESTORED : Stage.MEMBER;
    }
    return new PeerIdentity(
        cluster, uuid.isEmpty() ? members.uuid() : uuid, predecessor, node, next, all, downtimes);
  }

  /** Makes the node part of a recovered cluster. */
  public PeerIdentity inRecovery(String newUuid, String formerUuid) {
    return new PeerIdentity(cluster, newUuid, formerUuid, node, stage, directories, downtimes);
  }

  public PeerIdentity at(NodeEndpoint endpoint) {
    return new PeerIdentity(cluster, uuid, predecessor, endpoint, stage, directories, downtimes);
  }

  public PeerIdentity withDataId(String dataId) {
    return with(id(), new Directory(dataId, own().seenMillis));
  }

  private PeerIdentity with(NodeId id, Directory directory) {
    Map<NodeId, Directory> all = new TreeMap<>(directories);
    all.put(id, directory);
    return withDirectories(all);
  }

  private PeerIdentity withDirectories(Map<NodeId, Directory> all) {
    return new PeerIdentity(cluster, uuid, predecessor, node, stage, all, downtimes);
  }
}

package dev.funes.group;

import dev.funes.cluster.PartitionId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A member of a consumer group.
 *
 * @param id assigned by the coordinator, never empty
 * @param instanceId the name of a static member, which survives restarts; otherwise empty
 * @param clientId for display only; may be empty
 * @param host the address that it connects from
 * @param zone empty if unknown
 * @param topics the names that it subscribes to
 * @param topicPattern an RE2 expression for further topics; empty if there is none
 * @param sessionTimeoutMillis the member is removed after this long without a heartbeat
 * @param rebalanceTimeoutMillis how long it may take to release revoked partitions
 * @param joinedMillis the coordinator's time when it first joined
 * @param held the partitions that it may consume and commit
 * @param classic null unless it uses Kafka's classic protocol
 */
public record Member(
    String id,
    String instanceId,
    String clientId,
    String host,
    String zone,
    SortedSet<String> topics,
    String topicPattern,
    Assignor assignor,
    int sessionTimeoutMillis,
    int rebalanceTimeoutMillis,
    long joinedMillis,
    SortedMap<PartitionId, OwnedPartition> held,
    @Nullable ClassicMembership classic) {

  public Member {
    if (id.isEmpty()) {
      throw new IllegalArgumentException("expected a member id, was empty");
    }
    topics = Collections.unmodifiableSortedSet(new TreeSet<>(topics));
    held = Collections.unmodifiableSortedMap(new TreeMap<>(held));
  }

  /** A member that does not use the classic protocol. */
  public Member(
      String id,
      String instanceId,
      String clientId,
      String host,
      String zone,
      SortedSet<String> topics,
      String topicPattern,
      Assignor assignor,
      int sessionTimeoutMillis,
      int rebalanceTimeoutMillis,
      long joinedMillis,
      SortedMap<PartitionId, OwnedPartition> held) {
    this(
        id,
        instanceId,
        clientId,
        host,
        zone,
        topics,
        topicPattern,
        assignor,
        sessionTimeoutMillis,
        rebalanceTimeoutMillis,
        joinedMillis,
        held,
        null);
  }

  public Member withHeld(SortedMap<PartitionId, OwnedPartition> held) {
    return new Member(
        id,
        instanceId,
        clientId,
        host,
        zone,
        topics,
        topicPattern,
        assignor,
        sessionTimeoutMillis,
        rebalanceTimeoutMillis,
        joinedMillis,
        held,
        classic);
  }

  public Member withClassic(ClassicMembership classic) {
    return new Member(
        id,
        instanceId,
        clientId,
        host,
        zone,
        topics,
        topicPattern,
        assignor,
        sessionTimeoutMillis,
        rebalanceTimeoutMillis,
        joinedMillis,
        held,
        classic);
  }

  public boolean isClassic() {
    return classic != null;
  }

  /** True while the member must release a partition or, if it is classic, rejoin. */
  public boolean isReconciling() {
    return held.values().stream().anyMatch(OwnedPartition::revoking)
        || (classic != null
            && (classic.interrupted()
                || held.values().stream()
                    .anyMatch(each -> each.grantedGeneration() > classic.generation())));
  }
}

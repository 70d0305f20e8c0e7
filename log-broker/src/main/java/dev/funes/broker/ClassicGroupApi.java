package dev.funes.broker;

import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicMember.Protocol;
import dev.funes.group.ClassicRecord;
import dev.funes.group.OpaqueBytes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Membership in groups that use Kafka's classic protocol. All members join, the coordinator selects
 * a protocol and a leader, and the leader distributes its assignment with a sync. While a group
 * also has members of the consumer protocol, the coordinator assigns instead.
 *
 * <p>Requests are never forwarded. Results that belong to the protocol are a {@link Status}; all
 * other failures are a {@link BrokerException}. A future completes only after the state that its
 * result depends on has been replicated.
 */
public interface ClassicGroupApi {
  /** Completes when the join phase of the rebalance ends, which can take the rebalance timeout. */
  CompletableFuture<Joined> join(RequestContext context, String group, Join join);

  /** Completes when the group's leader has supplied the assignment. */
  CompletableFuture<Synced> sync(RequestContext context, String group, Sync sync);

  CompletableFuture<Status> heartbeat(
      RequestContext context, String group, Identity member, int generation);

  /** Removes members, and returns a status for each. An instance id alone identifies a member. */
  CompletableFuture<List<Status>> leave(
      RequestContext context, String group, List<Identity> members);

  /**
   * The group's current state, including members that are still joining. Fails with {@link
   * ErrorCode#UNKNOWN_GROUP} if the group does not exist or has native members.
   */
  CompletableFuture<ClassicRecord> describe(RequestContext context, String group);

  /** The result of a member's request. */
  enum Status {
    OK,
    /** The member must repeat its join with the id in the response. */
    MEMBER_ID_REQUIRED,
    UNKNOWN_MEMBER,
    /** Another member has taken over the instance id. */
    FENCED_INSTANCE,
    OTHER_GENERATION,
    /** The member must rejoin. */
    REBALANCING,
    /** The member shares no protocol with the others, or cannot be part of this native group. */
    INCONSISTENT_PROTOCOL,
    INVALID_SESSION_TIMEOUT,
    /** The group would exceed its limit of members or bytes. */
    GROUP_FULL
  }

  /**
   * Identifies a member.
   *
   * @param memberId empty if it has none yet
   * @param instanceId empty unless the member is static
   */
  record Identity(String memberId, String instanceId) {}

  /**
   * A request to join or rejoin.
   *
   * @param twoStep a new dynamic member first gets its id, with {@link Status#MEMBER_ID_REQUIRED},
   *     so that its retries do not add members
   * @param canSkipAssignment the member understands {@link Joined#skipAssignment}
   */
  record Join(
      Identity member,
      String clientId,
      int sessionTimeoutMillis,
      int rebalanceTimeoutMillis,
      String protocolType,
      List<Protocol> protocols,
      boolean twoStep,
      boolean canSkipAssignment) {}

  /**
   * The result of a join.
   *
   * @param members all members for the leader; otherwise empty
   * @param skipAssignment the leader has restarted, and the group keeps its assignment
   */
  record Joined(
      Status status,
      String memberId,
      int generation,
      String protocolType,
      String protocol,
      String leaderId,
      List<ClassicMember> members,
      boolean skipAssignment) {
    public static Joined rejected(Status status, String memberId) {
      return new Joined(status, memberId, -1, "", "", "", List.of(), false);
    }
  }

  /**
   * A request for the member's assignment.
   *
   * @param protocolType must be the group's unless it is empty; the same holds for the protocol
   * @param assignments by member id; only the leader's are used
   */
  record Sync(
      Identity member,
      int generation,
      String protocolType,
      String protocol,
      Map<String, OpaqueBytes> assignments) {}

  /**
   * The result of a sync.
   *
   * @param resolvedTopics the subscribed topics if the coordinator computed the assignment, which
   *     then reveals their partitions; otherwise empty
   */
  record Synced(
      Status status,
      String protocolType,
      String protocol,
      OpaqueBytes assignment,
      Set<String> resolvedTopics) {
    public static Synced rejected(Status status) {
      return new Synced(status, "", "", OpaqueBytes.EMPTY, Set.of());
    }
  }
}

package dev.funes.broker.group.coordinator;

import dev.funes.group.Assignor;
import dev.funes.group.Member;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * A validated request to join a consumer group.
 *
 * @param memberId the id of a returning member, or empty for a new one
 * @param instanceId the id of a static member, or empty
 * @param topicPattern a regular expression that selects topics, or empty
 */
public record ValidatedJoin(
    String memberId,
    String instanceId,
    String clientId,
    String host,
    String zone,
    SortedSet<String> topics,
    String topicPattern,
    Assignor assignor,
    int sessionTimeoutMillis,
    int rebalanceTimeoutMillis) {

  /** Creates the member, with no partitions assigned. */
  Member member(String id, long nowMillis) {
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
        nowMillis,
        new TreeMap<>());
  }
}

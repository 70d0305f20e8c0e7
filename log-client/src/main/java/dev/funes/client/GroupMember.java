package dev.funes.client;

import java.util.List;

/**
 * A member of a consumer group.
 *
 * @param id the member id assigned by the group
 * @param instanceId the instance id of a static member; otherwise empty
 * @param clientId the label that the member supplied
 * @param host the host that it connected from
 * @param zone the zone that the member supplied; empty if unknown
 * @param topics the topics that it subscribed to by name
 * @param topicPattern the pattern that it subscribed to; empty if none
 * @param connected false while the member is disconnected but its session has not expired
 * @param joinedMillis the time at which it joined, in epoch milliseconds
 */
public record GroupMember(
    String id,
    String instanceId,
    String clientId,
    String host,
    String zone,
    List<String> topics,
    String topicPattern,
    boolean connected,
    long joinedMillis) {
  /** Copies the list. */
  public GroupMember {
    topics = List.copyOf(topics);
  }
}

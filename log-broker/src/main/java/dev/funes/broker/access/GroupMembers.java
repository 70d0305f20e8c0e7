package dev.funes.broker.access;

import dev.funes.broker.GroupApi;
import dev.funes.broker.MemberSession;
import dev.funes.broker.RequestContext;
import dev.funes.broker.group.coordinator.GroupCoordinator;
import dev.funes.broker.group.coordinator.HeartbeatResult;
import dev.funes.broker.group.coordinator.PollingHeartbeat;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.security.Operation;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Authorizes the members of native groups, with a stream or without. */
record GroupMembers(
    GroupApi groups,
    GroupCoordinator coordinator,
    AccessGuard guard,
    OpenStreams streams,
    MemberPrincipals memberships) {

  MemberSession open(RequestContext context, MemberSession.Sink sink) {
    return new AuthorizedMember(this, context, sink);
  }

  /** As in Kafka, a subscription needs only DESCRIBE on its topics; the fetch needs READ. */
  CompletableFuture<HeartbeatResult> heartbeat(
      RequestContext context, String group, PollingHeartbeat heartbeat) {
    List<RequiredPermission> topics = subscription(group, heartbeat);
    boolean leaves = heartbeat.epoch() < PollingHeartbeat.JOIN;
    return guard
        .call(
            context,
            RequiredPermission.onGroup(Operation.READ, group).and(leaves ? List.of() : topics),
            () -> groups.heartbeat(context, group, heartbeat))
        .thenApply(result -> {
          if (result instanceof HeartbeatResult.Accepted accepted) {
            String id = accepted.memberId();
            accepted(context, group, id, topics, heartbeat.settings().sessionTimeoutMillis());
            List<PartitionId> assignment = accepted.assignment();
            if (assignment != null
                && !topicNames(assignment).allMatch(guard.visibleTopics(context))) {
              // It took over the partitions of another principal's member.
              coordinator.remove(group, id);
              return new HeartbeatResult.Fenced();
            }
          } else if (heartbeat.epoch() == PollingHeartbeat.LEAVE) {
            memberships.forget(group, heartbeat.memberId());
          }
          return result;
        });
  }

  /** Records the principal of a member, which decides the topics that its pattern matches. */
  void accepted(
      RequestContext context,
      String group,
      String memberId,
      List<RequiredPermission> topics,
      int sessionMillis) {
    MemberPrincipals.Membership membership =
        new MemberPrincipals.Membership(
            context, topics, sessionMillis, () -> coordinator.remove(group, memberId));
    if (memberships.put(group, memberId, membership)) {
      coordinator.rematchPatterns(group);
    }
  }

  Stream<String> topicNames(Collection<PartitionId> partitions) {
    ClusterView view = guard.authorizer().view();
    return partitions.stream()
        .map(PartitionId::topicId)
        .distinct()
        .map(id -> view.topic(id))
        .filter(Objects::nonNull)
        .map(Topic::name);
  }

  /** A heartbeat repeats the topics only when they change. */
  private List<RequiredPermission> subscription(String group, PollingHeartbeat heartbeat) {
    Set<String> topics = heartbeat.settings().topics();
    if (topics != null) {
      return RequiredPermission.onTopics(Operation.DESCRIBE, topics.stream());
    }
    MemberPrincipals.Membership known = memberships.get(group, heartbeat.memberId());
    return known == null || heartbeat.epoch() == PollingHeartbeat.JOIN
        ? List.of()
        : known.topics().stream()
            .map(need -> need.shownAs("one of the subscribed topics"))
            .toList();
  }
}

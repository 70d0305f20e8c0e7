package dev.funes.broker.access;

import dev.funes.broker.ClassicGroupApi;
import dev.funes.broker.RequestContext;
import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicMember.Protocol;
import dev.funes.group.ClassicRecord;
import dev.funes.group.ConsumerProtocol;
import dev.funes.group.OpaqueBytes;
import dev.funes.proto.v1.Joined;
import dev.funes.security.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Authorizes {@link ClassicGroupApi}. Members need only READ on the group, because they compute
 * their assignment themselves. Their fetches and commits need READ on the topics. An assignment
 * that the coordinator computed needs DESCRIBE on the subscribed topics.
 */
final class AuthorizedClassicGroups implements ClassicGroupApi {
  /** For a member that joined on another coordinator. It is Kafka's default. */
  private static final int SESSION_MILLIS_ASSUMED = 45_000;

  private final ClassicGroupApi groups;
  private final AccessGuard guard;
  private final MemberPrincipals memberships;

  AuthorizedClassicGroups(ClassicGroupApi groups, AccessGuard guard, MemberPrincipals memberships) {
    this.groups = groups;
    this.guard = guard;
    this.memberships = memberships;
  }

  @Override
  public CompletableFuture<Joined> join(RequestContext context, String group, Join join) {
    return guard
        .call(context, read(group), () -> groups.join(context, group, join))
        .thenApply(joined -> {
          if (joined.status() == Status.OK || joined.status() == Status.MEMBER_ID_REQUIRED) {
            remember(context, group, joined.memberId(), join.sessionTimeoutMillis());
          }
          return joined;
        });
  }

  @Override
  public CompletableFuture<Synced> sync(RequestContext context, String group, Sync sync) {
    return guard
        .call(context, read(group), () -> groups.sync(context, group, sync))
        .thenCompose(synced -> {
          List<RequiredPermission> needs =
              RequiredPermission.onTopics(Operation.DESCRIBE, synced.resolvedTopics().stream());
          return guard.call(context, needs, () -> CompletableFuture.completedFuture(synced));
        });
  }

  @Override
  public CompletableFuture<Status> heartbeat(
      RequestContext context, String group, Identity member, int generation) {
    return guard
        .call(context, read(group), () -> groups.heartbeat(context, group, member, generation))
        .thenApply(status -> {
          if (status == Status.OK || status == Status.REBALANCING) {
            MemberPrincipals.Membership known = memberships.get(group, member.memberId());
            long millis = known == null ? SESSION_MILLIS_ASSUMED : known.sessionMillis();
            remember(context, group, member.memberId(), millis);
          }
          return status;
        });
  }

  @Override
  public CompletableFuture<List<Status>> leave(
      RequestContext context, String group, List<Identity> members) {
    return guard.call(context, read(group), () -> groups.leave(context, group, members));
  }

  @Override
  public CompletableFuture<ClassicRecord> describe(RequestContext context, String group) {
    return guard
        .call(
            context,
            RequiredPermission.onGroup(Operation.DESCRIBE, group),
            () -> groups.describe(context, group))
        .thenApply(record ->
            new ClassicRecord(
                record.version(),
                record.generation(),
                record.phase(),
                record.protocolType(),
                record.protocol(),
                record.leaderId(),
                record.emptySinceMillis(),
                record.members().stream()
                    .map(member -> shown(context, record.protocolType(), member))
                    .toList()));
  }

  private void remember(RequestContext context, String group, String memberId, long sessionMillis) {
    Runnable remove =
        () -> {
          var _ = groups.leave(context, group, List.of(new Identity(memberId, "")));
        };
    memberships.put(
        group,
        memberId,
        new MemberPrincipals.Membership(context, List.of(), sessionMillis, remove));
  }

  /** Omits the member's subscription and assignment if they name a hidden topic. */
  private ClassicMember shown(RequestContext context, String protocolType, ClassicMember member) {
    Stream<String> topics =
        Stream.concat(
            member.protocols().stream()
                .map(Protocol::metadata)
                .flatMap(metadata -> ConsumerProtocol.topics(protocolType, metadata).stream()),
            ConsumerProtocol.partitions(protocolType, member.assignment()).stream()
                .map(ConsumerProtocol.Partition::topic));
    return topics.distinct().allMatch(guard.visibleTopics(context))
        ? member
        : new ClassicMember(
            member.id(),
            member.instanceId(),
            member.clientId(),
            member.host(),
            member.sessionTimeoutMillis(),
            member.rebalanceTimeoutMillis(),
            member.joinedMillis(),
            List.of(),
            OpaqueBytes.EMPTY);
  }

  private static RequiredPermission read(String group) {
    return RequiredPermission.onGroup(Operation.READ, group);
  }
}

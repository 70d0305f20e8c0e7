package dev.funes.broker.group.classic;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.Capacity;
import dev.funes.broker.ClassicGroupApi;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.GroupName;
import dev.funes.broker.OffsetCommitter;
import dev.funes.broker.RequestContext;
import dev.funes.broker.group.coordinator.GroupCoordinator;
import dev.funes.broker.routing.Routing;
import dev.funes.concurrent.Futures;
import dev.funes.group.ClassicRecord;
import dev.funes.group.GroupRecord;
import dev.funes.group.StoredGroup;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Implements {@link ClassicGroupApi}: validates requests and passes them to the coordinator. */
public final class ClassicOperations implements ClassicGroupApi, AutoCloseable {
  private final Replica replica;
  private final ClassicCoordinator coordinator;
  private final MixedGroups mixed;

  /** Starts the coordinator. */
  public ClassicOperations(
      Routing routing,
      GroupCoordinator nativeCoordinator,
      InstantSource clock,
      long initialDelayMillis) {
    this.replica = routing.replica();
    this.coordinator = new ClassicCoordinator(replica, clock, initialDelayMillis);
    this.mixed = new MixedGroups(nativeCoordinator, clock);
    nativeCoordinator.onMigration(coordinator::followMigration);
  }

  @Override
  public CompletableFuture<Joined> join(RequestContext context, String name, Join join) {
    GroupName.require(name);
    ClassicLimits.require(join);

    return Futures.call(() ->
        route(
            name,
            (group, request) -> {
              if (!group.state().hasMembers() && excludesClassic(name)) {
                group.respond(
                    request,
                    Joined.rejected(Status.INCONSISTENT_PROTOCOL, join.member().memberId()));
              } else {
                group.state().join(join, context.connection().host(), request);
              }
            },
            () -> mixed.join(name, join, context.connection().host())));
  }

  /**
   * A group that became native during a join does not: the join's write fails, and it is routed
   * again.
   */
  private boolean excludesClassic(String name) {
    return replica.consumerGroups().storedGroup(name) instanceof GroupRecord other
        && other.isInUse()
        && !coordinator.admitsClassic(other);
  }

  @Override
  public CompletableFuture<Synced> sync(RequestContext context, String name, Sync sync) {
    GroupName.require(name);
    return route(
        name, (group, request) -> group.state().sync(sync, request), () -> mixed.sync(name, sync));
  }

  @Override
  public CompletableFuture<Status> heartbeat(
      RequestContext context, String name, Identity member, int generation) {
    GroupName.require(name);
    return heartbeat(name, member, generation);
  }

  private CompletableFuture<Status> heartbeat(String name, Identity member, int generation) {
    return route(
        name,
        (group, request) -> group.respond(request, group.state().heartbeat(member, generation)),
        () -> mixed.heartbeat(name, member, generation));
  }

  @Override
  public CompletableFuture<List<Status>> leave(
      RequestContext context, String name, List<Identity> members) {
    GroupName.require(name);
    return route(
        name,
        (group, request) -> group.respond(request, group.state().leave(members)),
        () -> mixed.leave(name, members));
  }

  /**
   * Runs a member's request on the coordinator of the group's kind. It is repeated once if a
   * migration may have interrupted it, because clients do not repeat a leave.
   */
  private <T> CompletableFuture<T> route(
      String name,
      BiConsumer<StoringGroup, CompletableFuture<T>> ifClassic,
      Supplier<CompletableFuture<T>> ifNative) {
    return coordinator
        .call(name, ifClassic, ifNative)
        .exceptionallyCompose(failure ->
            BrokerErrors.unwrap(failure) instanceof BrokerException e
                    && (e.error().code() == ErrorCode.UNAVAILABLE
                        || e.error().code() == ErrorCode.RETRY)
                ? coordinator.call(name, ifClassic, ifNative)
                : CompletableFuture.failedFuture(failure));
  }

  @Override
  public CompletableFuture<ClassicRecord> describe(RequestContext context, String name) {
    GroupName.require(name);
    return coordinator.call(
        name,
        (group, request) -> {
          if (group.state().hasMembers() || isEmptyGroup(name)) {
            group.respond(request, group.state().describe(group.version()));
          } else {
            request.completeExceptionally(
                new BrokerException(
                    BrokerErrors.of(ErrorCode.UNKNOWN_GROUP, "there is no classic group " + name)));
          }
        });
  }

  private boolean isEmptyGroup(String name) {
    GroupRecord record = replica.consumerGroups().groupRecord(name);
    if (record != null) {
      return record.members().isEmpty();
    }
    DataGroup data = replica.dataGroup(replica.placement().raftGroupOfConsumerGroup(name));
    return data != null && data.state().hasGroup(name);
  }

  /**
   * Counts a member's commit as a heartbeat. Some clients queue their heartbeats behind thousands
   * of commits on the same connection. Has no effect on a member of another protocol.
   */
  public void renewSession(String name, OffsetCommitter committer) {
    StoredGroup stored = replica.consumerGroups().storedGroup(name);
    if (stored instanceof ClassicRecord
        || (stored instanceof GroupRecord record && record.hasClassicMembers())) {
      Identity member = new Identity(committer.memberId(), committer.instanceId());
      var _ = heartbeat(name, member, (int) committer.generation());
    }
  }

  /** Removes a member by its id or instance id, on the node that coordinates the group. */
  public CompletableFuture<Void> kick(String name, String member) {
    return coordinator
        .<Boolean>call(name, (group, request) -> group.respond(request, group.state().kick(member)))
        .thenAccept(found -> {
          if (!found) {
            throw new BrokerException(
                BrokerErrors.of(
                        ErrorCode.UNKNOWN_MEMBER, "group " + name + " has no member " + member)
                    .withField("member_id"));
          }
        });
  }

  public void registerCapacity(MeterRegistry registry) {
    Capacity.CLASSIC_GROUPS.register(
        registry, ClassicCoordinator.GROUPS_MAX, coordinator::mostGroups);
  }

  @Override
  public void close() {
    coordinator.close();
  }
}

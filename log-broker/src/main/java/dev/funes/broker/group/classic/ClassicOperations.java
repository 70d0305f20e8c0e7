package dev.funes.broker.group.classic;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.Capacity;
import dev.funes.broker.ClassicGroupApi;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.GroupName;
import dev.funes.broker.OffsetCommitter;
import dev.funes.broker.RequestContext;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.FeatureLevel;
import dev.funes.group.ClassicRecord;
import dev.funes.group.GroupRecord;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Implements {@link ClassicGroupApi}: validates requests and passes them to the coordinator. */
public final class ClassicOperations implements ClassicGroupApi, AutoCloseable {
  private final Routing routing;
  private final Replica replica;
  private final ClassicCoordinator coordinator;

  /** Starts the coordinator. */
  public ClassicOperations(Routing routing, InstantSource clock, long initialDelayMillis) {
    this.routing = routing;
    this.replica = routing.replica();
    this.coordinator = new ClassicCoordinator(replica, clock, initialDelayMillis);
  }

  @Override
  public CompletableFuture<Joined> join(RequestContext context, String name, Join join) {
    GroupName.require(name);
    ClassicLimits.require(join);
    // Only a join can create a classic record, so the other requests need no check of the level.
    return routing
        .features()
        .require(FeatureLevel.KAFKA, "joining a classic group")
        .thenCompose(
            _ ->
                coordinator.call(
                    name,
                    (group, request) -> {
                      if (!group.state().hasMembers()
                          && replica.consumerGroups().storedGroup(name) instanceof GroupRecord other
                          && other.isInUse()) {
                        group.respond(
                            request,
                            Joined.rejected(
                                Status.INCONSISTENT_PROTOCOL, join.member().memberId()));
                      } else {
                        group.state().join(join, context.connection().host(), request);
                      }
                    }));
  }

  @Override
  public CompletableFuture<Synced> sync(RequestContext context, String name, Sync sync) {
    GroupName.require(name);
    return coordinator.call(name, (group, request) -> group.state().sync(sync, request));
  }

  @Override
  public CompletableFuture<Status> heartbeat(
      RequestContext context, String name, Identity member, int generation) {
    GroupName.require(name);
    return coordinator.call(
        name,
        (group, request) -> group.respond(request, group.state().heartbeat(member, generation)));
  }

  @Override
  public CompletableFuture<List<Status>> leave(
      RequestContext context, String name, List<Identity> members) {
    GroupName.require(name);
    return coordinator.call(
        name, (group, request) -> group.respond(request, group.state().leave(members)));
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
   * of commits on the same connection. Has no effect on a group of another kind.
   */
  public void renewSession(String name, OffsetCommitter committer) {
    if (replica.consumerGroups().storedGroup(name) instanceof ClassicRecord) {
      Identity member = new Identity(committer.memberId(), committer.instanceId());
      int generation = (int) committer.generation();
      var _ =
          coordinator.<Status>call(
              name,
              (group, request) ->
                  group.respond(request, group.state().heartbeat(member, generation)));
    }
  }

  /** Removes a member by its id or instance id, on the node that coordinates the group. */
  public CompletableFuture<Void> kick(String name, String member) {
    return coordinator
        .<Boolean>call(name, (group, request) -> group.respond(request, group.state().kick(member)))
        .thenAccept(
            found -> {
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

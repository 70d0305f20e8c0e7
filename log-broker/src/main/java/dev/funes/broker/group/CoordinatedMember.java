package dev.funes.broker.group;

import dev.funes.broker.BrokerConnection;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.GroupName;
import dev.funes.broker.MemberSession;
import dev.funes.broker.OffsetCommit;
import dev.funes.broker.group.coordinator.FullAssignment;
import dev.funes.broker.group.coordinator.GroupCoordinator;
import dev.funes.broker.group.coordinator.GroupProblem;
import dev.funes.broker.group.coordinator.GroupProblem.Kind;
import dev.funes.broker.group.coordinator.MemberSink;
import dev.funes.broker.routing.GroupRouting;
import dev.funes.cluster.Placement;
import dev.funes.proto.v1.JoinGroup;
import dev.funes.state.GroupOffset;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the requests of one member to the coordinator, and stores its commits in order. The
 * listener calls one request method at a time; the coordinator calls {@link MemberSink} on its own
 * thread.
 */
final class CoordinatedMember implements MemberSession {
  private static final int COMMITS_IN_FLIGHT_MAX = 100;

  private final GroupCoordinator coordinator;
  private final OffsetCommits commits;
  private final GroupRouting routing;
  private final Supplier<Placement> placements;
  private final BrokerConnection connection;
  private final Sink sink;
  private final MemberSink events = new Events();
  private final AtomicBoolean open = new AtomicBoolean(true);
  private final AtomicInteger commitsInFlight = new AtomicInteger();

  /** Empty until the first join. */
  private volatile String group = "";

  /** Empty until the coordinator has responded. */
  private volatile String memberId = "";

  /** Completes when all commits so far are proposed, so that none overtakes another. */
  private CompletableFuture<Void> proposed = CompletableFuture.completedFuture(null);

  CoordinatedMember(
      GroupCoordinator coordinator,
      OffsetCommits commits,
      GroupRouting routing,
      Supplier<Placement> placements,
      BrokerConnection connection,
      Sink sink) {
    this.coordinator = coordinator;
    this.commits = commits;
    this.routing = routing;
    this.placements = placements;
    this.connection = connection;
    this.sink = sink;
  }

  @Override
  public void join(JoinGroup request) {
    handle(() -> validateAndJoin(request));
  }

  @Override
  public void heartbeat() {
    handleJoined(id -> coordinator.heartbeat(group, id, events));
  }

  @Override
  public void release(Set<FullAssignment.Revoked> partitions) {
    handleJoined(id -> afterCommits(() -> coordinator.release(group, id, events, partitions)));
  }

  @Override
  public void commit(long correlationId, long generation, List<OffsetCommit> offsets) {
    handleJoined(id -> {
      coordinator.keepAlive(group, id, events);
      commitsInFlight.incrementAndGet();
      CompletableFuture<List<GroupOffset>> checked = commits.check(offsets, connection.peers());
      proposed =
          proposed.thenCombine(
              checked.handle((_, failure) -> failure == null),
              (_, valid) -> {
                if (valid) {
                  var _ =
                      commits
                          .store(group, id, generation, checked.join())
                          .whenComplete((_, failure) -> committed(correlationId, failure));
                } else {
                  committed(correlationId, checked.exceptionNow());
                }
                return null;
              });
    });
  }

  @Override
  public void leave() {
    handleJoined(id -> afterCommits(() -> coordinator.leave(group, id, events)));
  }

  @Override
  public void reject(BrokerError error) {
    if (open.get()) {
      disconnect();
      sink.failed(error);
    }
  }

  @Override
  public void finish() {
    afterCommits(() -> {
      disconnect();
      sink.completed();
    });
  }

  @Override
  public void disconnect() {
    if (open.getAndSet(false) && !group.isEmpty()) {
      coordinator.disconnected(group, events);
    }
  }

  private void handle(Runnable request) {
    if (!open.get()) {
      return;
    }
    try {
      request.run();
    } catch (BrokerException e) {
      reject(e.error());
    }
    if (commitsInFlight.get() < COMMITS_IN_FLIGHT_MAX) {
      // Waiting for the coordinator keeps one member from filling its queue.
      coordinator.afterPending(sink::readNext);
    }
  }

  private void handleJoined(Consumer<String> request) {
    handle(() -> request.accept(requireJoined()));
  }

  private void validateAndJoin(JoinGroup join) {
    if (!group.isEmpty() && !group.equals(join.getGroup())) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "group", "group must remain " + group + " for the lifetime of the stream"));
    }
    String id = memberId.isEmpty() ? join.getMemberId() : memberId;
    boolean forwarded = connection.quota().isFromNode() && !join.getForwardedHost().isEmpty();
    GroupName.require(join.getGroup());
    var joining =
        JoinRequests.checked(join, id, forwarded ? join.getForwardedHost() : connection.host());
    if (!group.isEmpty() && memberId.isEmpty()) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "join", "join must not be sent again before the response to the first join"));
    }
    group = join.getGroup();
    coordinator.join(group, joining, events);
  }

  private String requireJoined() {
    if (memberId.isEmpty()) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "request",
              "join must be the first request; wait for its response before sending others"));
    }
    return memberId;
  }

  private void afterCommits(Runnable action) {
    proposed = proposed.thenRun(action);
  }

  private void committed(long correlationId, @Nullable Throwable failure) {
    BrokerError error = failure == null ? null : BrokerErrors.from(failure);
    ifOpen(() -> sink.committed(correlationId, error));
    if (commitsInFlight.getAndDecrement() == COMMITS_IN_FLIGHT_MAX) {
      sink.readNext();
    }
  }

  private void ifOpen(Runnable send) {
    if (open.get()) {
      send.run();
    }
  }

  private final class Events implements MemberSink {
    @Override
    public boolean isOpen() {
      return open.get();
    }

    @Override
    public void joined(String id, int heartbeatMillis) {
      memberId = id;
      ifOpen(() -> sink.joined(id, heartbeatMillis));
    }

    @Override
    public void assigned(FullAssignment assigned) {
      ifOpen(() -> sink.assigned(assigned));
    }

    @Override
    public void heartbeat(long generation) {
      ifOpen(() -> sink.heartbeat(generation));
    }

    @Override
    public void left() {
      if (open.getAndSet(false)) {
        sink.completed();
      }
    }

    @Override
    public void ended(GroupProblem problem) {
      // Name the node that a listener would relay the stream to, or a client's request to relay
      // could never match. Without a local replica, the coordinator's own hint is only a guess.
      BrokerError error =
          problem.kind() instanceof Kind.NotCoordinator
              ? BrokerErrors.notLeader(placements.get(), routing.remoteCoordinator(group))
              : GroupProblems.error(placements.get(), problem);
      boolean removed =
          switch (problem.kind()) {
            case Kind.UnknownMember(), Kind.Kicked(), Kind.Replaced() -> true;
            default -> false;
          };

      if (!removed) {
        reject(error);
      } else if (open.getAndSet(false)) {
        sink.removed(error);
      }
    }
  }
}

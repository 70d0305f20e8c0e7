package dev.funes.broker.access;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.MemberSession;
import dev.funes.broker.OffsetCommit;
import dev.funes.broker.RequestContext;
import dev.funes.broker.group.coordinator.FullAssignment;
import dev.funes.proto.v1.JoinGroup;
import dev.funes.security.Operation;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes the stream of one member: READ on the group, and on each topic that it names or
 * commits. The coordinator also authorizes a relayed stream, which the relay does not decode.
 */
final class AuthorizedMember implements MemberSession {
  /** The session timeout of a join that sets none. A shorter one is rounded up. */
  private static final int SESSION_MILLIS_MIN = 10_000;

  private final GroupMembers members;
  private final AccessGuard guard;
  private final RequestContext context;
  private final Sink sink;
  private final MemberSession session;

  /** The topics that the client has been told about on this stream. */
  private final Set<String> assigned = ConcurrentHashMap.newKeySet();

  /** Completes when the last join has been passed on or denied. */
  private CompletableFuture<?> joining = CompletableFuture.completedFuture(null);

  private volatile @Nullable Subscription subscription;
  private volatile String memberId = "";

  // Guarded by this.
  private boolean ended;
  private Runnable unwatch = () -> {};

  /** An authorized join. */
  private record Subscription(String group, List<RequiredPermission> topics, int sessionMillis) {}

  AuthorizedMember(GroupMembers members, RequestContext context, Sink sink) {
    this.members = members;
    this.guard = members.guard();
    this.context = context;
    this.sink = sink;
    this.session = members.groups().openMember(context, new Events());
  }

  @Override
  public void join(JoinGroup request) {
    Subscription next =
        new Subscription(
            request.getGroup(),
            RequiredPermission.onTopics(Operation.READ, request.getTopicsList().stream()),
            Math.max(SESSION_MILLIS_MIN, request.getSessionTimeoutMillis()));
    AccessRequirement requirement =
        guard.all(
            context, RequiredPermission.onGroup(Operation.READ, next.group()).and(next.topics()));
    joining =
        guard
            .authorizer()
            .require(context, requirement)
            .thenRun(() -> {
              Subscription previous = subscription;
              // The session rejects a join that names another group.
              if (previous == null || previous.group().equals(next.group())) {
                subscription = next;
                watch(requirement);
              }
              session.join(request);
            })
            .exceptionally(failure -> {
              session.reject(BrokerErrors.from(failure));
              return null;
            });
  }

  @Override
  public void heartbeat() {
    heard();
    session.heartbeat();
  }

  @Override
  public void release(Set<FullAssignment.Revoked> partitions) {
    heard();
    session.release(partitions);
  }

  @Override
  public void commit(long correlationId, long generation, List<OffsetCommit> offsets) {
    Subscription current = subscription;
    if (current != null) {
      List<RequiredPermission> needs =
          RequiredPermission.onGroup(Operation.READ, current.group())
              .and(
                  RequiredPermission.onTopics(
                      Operation.READ, offsets.stream().map(OffsetCommit::topic)));
      BrokerError denial = guard.authorizer().check(context, guard.all(context, needs));
      if (denial != null) {
        if (denial.code() == ErrorCode.PERMISSION_DENIED) {
          sink.committed(correlationId, denial);
          sink.readNext();
        } else {
          session.reject(denial);
        }
        return;
      }
    }
    heard();
    session.commit(correlationId, generation, offsets);
  }

  @Override
  public void leave() {
    session.leave();
  }

  @Override
  public void reject(BrokerError error) {
    session.reject(error);
  }

  @Override
  public void finish() {
    var _ = joining.thenRun(session::finish);
  }

  @Override
  public void disconnect() {
    end();
    session.disconnect();
  }

  private void heard() {
    Subscription current = subscription;
    if (current != null) {
      members.memberships().heardFrom(current.group(), memberId);
    }
  }

  private synchronized void watch(AccessRequirement requirement) {
    unwatch.run();
    if (!ended) {
      unwatch = members.streams().watch(context, requirement, session::reject);
    }
  }

  private synchronized void end() {
    ended = true;
    unwatch.run();
  }

  private final class Events implements Sink {
    @Override
    public void joined(String id, int heartbeatMillis) {
      Subscription current = Objects.requireNonNull(subscription);
      memberId = id;
      members.accepted(context, current.group(), id, current.topics(), current.sessionMillis());
      sink.joined(id, heartbeatMillis);
    }

    @Override
    public void assigned(FullAssignment assignment) {
      Subscription current = Objects.requireNonNull(subscription);
      Set<String> topics = new HashSet<>();
      assignment.granted().forEach(each -> topics.add(each.topic()));
      assignment.revoked().forEach(each -> topics.add(each.topic()));
      if (topics.stream().allMatch(guard.visibleTopics(context).or(assigned::contains))) {
        assigned.retainAll(topics);
        assigned.addAll(topics);
        sink.assigned(assignment);
      } else {
        // It took over the partitions of another member. The client joins again without them.
        members.coordinator().remove(current.group(), memberId);
        session.disconnect();
        removed(
            BrokerErrors.of(
                ErrorCode.UNKNOWN_MEMBER,
                "the member held partitions that this user may not describe, and must join again"));
      }
    }

    @Override
    public void heartbeat(long generation) {
      sink.heartbeat(generation);
    }

    @Override
    public void committed(long correlationId, @Nullable BrokerError error) {
      sink.committed(correlationId, error);
    }

    @Override
    public void readNext() {
      sink.readNext();
    }

    @Override
    public void removed(BrokerError reason) {
      end();
      sink.removed(reason);
    }

    @Override
    public void failed(BrokerError error) {
      end();
      sink.failed(error);
    }

    @Override
    public void completed() {
      end();
      sink.completed();
    }
  }
}

package dev.funes.broker.group.coordinator;

import dev.funes.broker.group.coordinator.GroupProblem.Kind;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.group.GroupRecord;
import dev.funes.replication.command.OffsetUpdate;
import dev.funes.replication.node.Replica;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coordinates the consumer groups that are stored in the Raft groups that this node leads.
 *
 * <p>Thread-safe. All work runs on the coordinator's own thread, which also completes the returned
 * futures, so dependent actions must be short and non-blocking, or use another executor. Futures
 * fail with a {@link GroupProblem}.
 */
public final class GroupCoordinator implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GroupCoordinator.class);
  private static final int TICK_MILLIS = 200;

  /** Usually long enough for an update with an unknown outcome to be applied. */
  private static final int RELOAD_MILLIS = 200;

  private static final int CLIENT_ID_SHOWN_MAX = 40;

  private final GroupStore store;
  private final InstantSource clock;
  private final RandomGenerator random;
  private final TopicVisibility visibility;
  private final CoordinatorThread thread = new CoordinatorThread("funes-coordinator");
  private final AtomicBoolean topicsChanged = new AtomicBoolean();
  private volatile Consumer<String> migrationListener = _ -> {};

  // Only the coordinator's thread uses the following fields.
  private final Map<String, LiveGroup> groups = new HashMap<>();
  private final Map<RaftGroupId, Integer> leaderships = new HashMap<>();
  private final CoordinatorContext context = new GroupContext();
  private final ElapsedClock elapsed = new ElapsedClock();
  private MemberSubscriptions subscriptions;

  GroupCoordinator(
      GroupStore store, InstantSource clock, RandomGenerator random, TopicVisibility visibility) {
    this.visibility = visibility;
    this.store = store;
    this.clock = clock;
    this.random = random;
    this.subscriptions = new MemberSubscriptions(store.view());
  }

  /** Starts a coordinator that follows the replica's leadership changes. */
  public static GroupCoordinator start(
      Replica replica, InstantSource clock, TopicVisibility visibility) {
    GroupCoordinator coordinator =
        new GroupCoordinator(new ReplicaGroupStore(replica), clock, new SecureRandom(), visibility);
    replica.addLeadershipListener(
        raftGroup -> coordinator.thread.execute(() -> coordinator.checkLeadership(raftGroup)));
    replica.metadata().addListener(_ -> coordinator.viewChanged());
    coordinator.viewChanged(); // The view may have changed before the listener was added.
    for (RaftGroupId raftGroup : replica.placement().raftGroupsOf(replica.self())) {
      if (!raftGroup.isMetadata()) {
        // This node may have become the leader before the listener was added.
        coordinator.thread.execute(() -> coordinator.checkLeadership(raftGroup));
      }
    }
    coordinator.startTicking();
    return coordinator;
  }

  /** Returns a one-line error message if the topic pattern is invalid, otherwise null. */
  public static @Nullable String patternProblem(String pattern) {
    return TopicPattern.problem(pattern);
  }

  /** Adds a member, reconnects one, or changes its subscription. The sink receives the result. */
  public void join(String group, ValidatedJoin joining, MemberSink sink) {
    boolean accepted =
        thread.execute(() -> {
          try {
            live(group).join(joining, sink);
          } catch (GroupProblem e) {
            sink.ended(e);
          }
        });
    if (!accepted) {
      sink.ended(closing());
    }
  }

  /** Renews the member's session and sends the current generation to the sink. */
  public void heartbeat(String group, String memberId, MemberSink sink) {
    ifLive(group, live -> live.heartbeat(memberId, sink));
  }

  /** Handles the heartbeat of a polling member, with which it also joins and leaves. */
  public CompletableFuture<HeartbeatResult> heartbeat(String group, PollingHeartbeat heartbeat) {
    return withGroup(group, live -> live.polling().heartbeat(heartbeat), false);
  }

  /** Handles a request of the classic protocol to a native group that has members. */
  public CompletableFuture<ClassicResult> classic(String group, ClassicRequest request) {
    return withGroup(group, live -> live.classic().handle(request), false);
  }

  /** Sets the listener for the groups whose stored record may have changed its kind. */
  public void onMigration(Consumer<String> listener) {
    migrationListener = listener;
  }

  /** Renews the member's session without sending a response. */
  public void keepAlive(String group, String memberId, MemberSink sink) {
    ifLive(group, live -> live.keepAlive(memberId, sink));
  }

  /** Records that the member has stopped consuming the given revoked partitions. */
  public void release(
      String group, String memberId, MemberSink sink, Set<FullAssignment.Revoked> partitions) {
    ifLive(
        group,
        live -> {
          Set<PartitionId> ids = new HashSet<>();
          for (FullAssignment.Revoked each : partitions) {
            Topic topic = subscriptions.view().topic(each.topic());
            if (topic != null && topic.hasPartition(each.partition())) {
              ids.add(topic.partition(each.partition()));
            }
          }
          live.release(memberId, sink, ids);
        });
  }

  /**
   * Removes the member and notifies the sink once the removal is committed. A static member is only
   * disconnected: it keeps its partitions until its session times out.
   */
  public void leave(String group, String memberId, MemberSink sink) {
    ifLive(group, live -> live.leave(memberId, sink));
  }

  /** Removes a member, which may join again at once. Does nothing if it is not here. */
  public void remove(String group, String memberId) {
    ifLive(
        group,
        live ->
            live.submit(
                new GroupEvent.Leave(memberId, GroupEvent.LeaveReason.REVOKED), _ -> {}, _ -> {}));
  }

  /** Matches the patterns of the members again, because their visible topics have changed. */
  public void rematchPatterns(String group) {
    ifLive(
        group,
        live -> {
          if (live.reads(Set.of())) {
            live.refresh();
          }
        });
  }

  /** Runs a task on the coordinator's thread after all earlier calls have been dequeued. */
  public void afterPending(Runnable task) {
    thread.execute(task);
  }

  /** Records that a member's stream has closed. It may reconnect within its session timeout. */
  public void disconnected(String group, MemberSink sink) {
    ifLive(group, live -> live.disconnected(sink));
  }

  /**
   * Returns the group's state. Fails with {@link Kind.UnknownGroup} if the group does not exist.
   */
  public CompletableFuture<GroupSnapshot> describe(String group) {
    return withGroup(group, live -> CompletableFuture.completedFuture(live.snapshot()), true);
  }

  /** Pauses or resumes consumption for all members of the group. */
  public CompletableFuture<Void> pause(String group, boolean paused) {
    return withGroup(group, live -> live.operator().pause(paused), true);
  }

  /** Removes a member, identified by its member id or instance id. */
  public CompletableFuture<Void> kick(String group, String memberOrInstanceId) {
    return withGroup(group, live -> live.operator().kick(memberOrInstanceId), true);
  }

  /** Deletes a consumer group. Fails with {@link Kind.NotEmpty} if it has members. */
  public CompletableFuture<Void> delete(String group) {
    return withGroup(group, LiveGroup::delete, true);
  }

  /**
   * Changes committed offsets. The affected partitions are first revoked from their members, which
   * can take up to the rebalance timeout, and are reassigned afterwards. Fails with {@link
   * Kind.Resetting} if an earlier update is still in progress. If the coordinator changes before
   * the update completes, the caller gets an unknown outcome and the new coordinator continues the
   * update.
   */
  public CompletableFuture<OffsetsUpdated> updateOffsets(String group, OffsetUpdate update) {
    return withGroup(group, live -> live.operator().updateOffsets(update), false);
  }

  /**
   * Ends all member streams. Members must find the new coordinator within their session timeouts.
   */
  @Override
  public void close() {
    thread.execute(() -> List.copyOf(groups.values()).forEach(live -> live.close(closing())));
    thread.close();
  }

  void startTicking() {
    thread.every("check group timeouts", () -> TICK_MILLIS, this::tick);
  }

  private void tick() {
    List.copyOf(leaderships.keySet()).forEach(this::checkLeadership);
    List.copyOf(groups.values()).forEach(LiveGroup::tick);
  }

  /** Loads or evicts the consumer groups of a Raft group if its leadership has changed. */
  void checkLeadership(RaftGroupId raftGroup) {
    int leadership = store.leadership(raftGroup);
    Integer known = leaderships.get(raftGroup);
    if (leadership < 0 ? known == null : known != null && known == leadership) {
      return;
    }
    GroupProblem moved = notCoordinator(raftGroup);
    for (LiveGroup live : List.copyOf(groups.values())) {
      if (store.raftGroup(live.name()).equals(raftGroup)) {
        live.close(moved);
      }
    }
    if (leadership < 0) {
      leaderships.remove(raftGroup);
      return;
    }
    leaderships.put(raftGroup, leadership);
    int count = 0;
    for (String group : store.groups(raftGroup)) {
      GroupRecord record = store.record(group);
      if (record != null && !record.members().isEmpty()) {
        load(group, record);
        count++;
      }
    }
    LOG.debug("raft group {}: coordinating {} consumer groups with members", raftGroup, count);
  }

  private LiveGroup load(String group, GroupRecord record) {
    LiveGroup live = new LiveGroup(group, record, store, context);
    groups.put(group, live);
    if (!record.members().isEmpty()) {
      migrationListener.accept(group); // The outcome of its migration may have been lost.
      live.refresh();
    }
    return live;
  }

  /**
   * Returns the group, loading it if necessary. Throws a {@link GroupProblem} if this node is not
   * its coordinator.
   */
  private LiveGroup live(String group) {
    RaftGroupId raftGroup = store.raftGroup(group);
    checkLeadership(raftGroup);
    if (!leaderships.containsKey(raftGroup)) {
      throw notCoordinator(raftGroup);
    }
    LiveGroup live = groups.get(group);
    if (live != null) {
      return live;
    }
    GroupRecord record = store.record(group);
    return load(group, record == null ? GroupRecord.empty(clock.millis()) : record);
  }

  /** Reloads an evicted group that has members, so that their sessions can still expire. */
  private void reload(String group) {
    if (leaderships.containsKey(store.raftGroup(group)) && !groups.containsKey(group)) {
      GroupRecord record = store.record(group);
      if (record != null && !record.members().isEmpty()) {
        load(group, record);
      }
    }
  }

  private <T> CompletableFuture<T> withGroup(
      String group, Function<LiveGroup, CompletableFuture<T>> call, boolean mustExist) {
    CompletableFuture<T> result = new CompletableFuture<>();
    boolean accepted =
        thread.execute(() -> {
          try {
            LiveGroup live = live(group);
            if (mustExist && live.record().version() == 0 && !store.exists(group)) {
              live.evictWhenIdle();
              throw new GroupProblem(new Kind.UnknownGroup(), "group " + group + " does not exist");
            }
            var _ =
                call.apply(live)
                    .whenComplete((value, failure) -> {
                      if (failure != null) {
                        result.completeExceptionally(failure);
                      } else {
                        result.complete(value);
                      }
                    });
            live.evictWhenIdle();
          } catch (RuntimeException e) {
            result.completeExceptionally(e);
          }
        });
    if (!accepted) {
      result.completeExceptionally(closing());
    }
    return result;
  }

  private void ifLive(String group, Consumer<LiveGroup> call) {
    thread.execute(() -> {
      LiveGroup live = groups.get(group);
      if (live != null) {
        call.accept(live);
      }
    });
  }

  /** Schedules a refresh of the subscriptions, unless one is pending. */
  void viewChanged() {
    if (topicsChanged.compareAndSet(false, true)) {
      thread.execute(() -> {
        topicsChanged.set(false);
        refresh(store.view());
      });
    }
  }

  private void refresh(ClusterView view) {
    ClusterView former = subscriptions.view();
    if (view.version() == former.version()) {
      return;
    }
    subscriptions = new MemberSubscriptions(view);
    Set<String> names = MemberSubscriptions.changedNames(former, view);
    for (LiveGroup live : new ArrayList<>(groups.values())) {
      if (live.reads(names)) {
        live.refresh();
      }
    }
  }

  private GroupProblem notCoordinator(RaftGroupId raftGroup) {
    return new GroupProblem(
        new Kind.NotCoordinator(store.leader(raftGroup)),
        "this node is not the coordinator of the consumer group");
  }

  private static GroupProblem closing() {
    return GroupProblem.unavailable("the node is shutting down");
  }

  private final class GroupContext implements CoordinatorContext {
    @Override
    public long elapsedMillis() {
      return elapsed.millis();
    }

    @Override
    public long nowMillis() {
      return clock.millis();
    }

    @Override
    public MemberSubscriptions subscriptions(String group) {
      return subscriptions.of(group, visibility);
    }

    @Override
    public String newMemberId(String clientId) {
      String shown =
          clientId.codePoints().allMatch(c -> c > ' ' && c < 0x7f)
              ? clientId.substring(0, Math.min(CLIENT_ID_SHOWN_MAX, clientId.length()))
              : "";
      return "%s-%016x".formatted(shown.isEmpty() ? "member" : shown, random.nextLong());
    }

    @Override
    public <T> void whenDone(CompletableFuture<T> future, Consumer<@Nullable T> then) {
      thread.whenDone(future, then);
    }

    @Override
    public void enqueue(Runnable task) {
      thread.execute(task);
    }

    @Override
    public void later(long millis, Runnable task) {
      thread.later(millis, task);
    }

    @Override
    public void mayHaveMigrated(String group) {
      migrationListener.accept(group);
    }

    @Override
    public void evict(LiveGroup group) {
      if (groups.remove(group.name(), group)) {
        later(RELOAD_MILLIS, () -> reload(group.name()));
      }
    }
  }
}

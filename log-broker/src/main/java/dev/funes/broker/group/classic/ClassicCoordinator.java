package dev.funes.broker.group.classic;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.group.coordinator.CoordinatorThread;
import dev.funes.broker.group.coordinator.ElapsedClock;
import dev.funes.broker.group.coordinator.GroupProblem;
import dev.funes.broker.routing.OutcomeMapping;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.group.ClassicRecord;
import dev.funes.group.GroupRecord;
import dev.funes.group.StoredGroup;
import dev.funes.replication.GroupLimits;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the classic groups of the Raft groups that this node leads. Thread-safe. Futures complete on
 * the coordinator's thread, so their callbacks must not block.
 */
final class ClassicCoordinator implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClassicCoordinator.class);
  private static final int TICK_MILLIS = 100;
  private static final int IDLE_TICK_MILLIS = 500;

  /** The groups in memory for one Raft group, which are those with members. */
  static final int GROUPS_MAX = 10_000;

  /** One period in which this node leads a Raft group. */
  private record Leadership(int number, Map<String, StoringGroup> groups) {}

  private final Replica replica;
  private final ClassicLimits limits;
  private final GroupClock clock;
  private final CoordinatorThread thread = new CoordinatorThread("funes-classic-coordinator");
  private volatile int mostGroups;

  // Only the coordinator's thread uses these.
  private final Map<RaftGroupId, Leadership> leaderships = new HashMap<>();
  private boolean closed;

  ClassicCoordinator(Replica replica, InstantSource wallClock, long initialDelayMillis) {
    GroupLimits configured = replica.consumerGroups().limits();
    this.replica = replica;
    this.limits = new ClassicLimits(configured.membersMax(), initialDelayMillis);
    this.clock = new Clocks(new ElapsedClock(), wallClock);
    thread.every(
        "check classic group timeouts",
        () -> mostGroups == 0 ? IDLE_TICK_MILLIS : TICK_MILLIS,
        this::tick);
  }

  /** Runs an operation on a group. The operation passes its future to the group to complete. */
  <T> CompletableFuture<T> call(
      String name, BiConsumer<StoringGroup, CompletableFuture<T>> operation) {
    return call(name, operation, null);
  }

  /**
   * Like {@link #call(String, BiConsumer)}. The kind of the group is checked where it is loaded, so
   * that a group which has just migrated is never taken for an empty one.
   *
   * @param ifNative runs instead of the operation if the group is native and can have classic
   *     members
   */
  <T> CompletableFuture<T> call(
      String name,
      BiConsumer<StoringGroup, CompletableFuture<T>> operation,
      @Nullable Supplier<CompletableFuture<T>> ifNative) {
    CompletableFuture<T> request = new CompletableFuture<>();
    if (!thread.execute(() -> run(name, operation, ifNative, request))) {
      request.completeExceptionally(shuttingDown());
    }
    return request;
  }

  private <T> void run(
      String name,
      BiConsumer<StoringGroup, CompletableFuture<T>> operation,
      @Nullable Supplier<CompletableFuture<T>> ifNative,
      CompletableFuture<T> request) {
    try {
      RaftGroupId raftGroup = replica.placement().raftGroupOfConsumerGroup(name);
      Leadership leadership = leadership(raftGroup);
      if (leadership == null) {
        throw closed ? shuttingDown() : notCoordinator(raftGroup);
      }
      StoringGroup group = leadership.groups.get(name);
      if (group == null || group.isClosed()) {
        StoredGroup stored = replica.consumerGroups().storedGroup(name);
        if (ifNative != null && stored instanceof GroupRecord record && admitsClassic(record)) {
          var _ =
              ifNative
                  .get()
                  .handle((value, failure) ->
                      failure == null
                          ? request.complete(value)
                          : request.completeExceptionally(failure));
          return;
        }
        if (group == null && leadership.groups.size() >= GROUPS_MAX) {
          throw new BrokerException(
              BrokerErrors.unavailable(
                  "Raft group %s has reached its limit of %d active classic groups"
                      .formatted(raftGroup, GROUPS_MAX)));
        }
        group = load(name, stored);
        leadership.groups.put(name, group);
      }
      StoringGroup loaded = group;
      loaded.run(() -> operation.accept(loaded, request));
      if (loaded.isIdle()) {
        leadership.groups.remove(name);
      }
    } catch (RuntimeException e) {
      request.completeExceptionally(e);
    }
  }

  /** True if classic members can join this native group. Any thread may call. */
  boolean admitsClassic(GroupRecord record) {
    return record.memberCount() > 0;
  }

  /** Drops a group that has become native, or loads one that has become classic. */
  void followMigration(String name) {
    thread.execute(() -> {
      Leadership leadership = leadership(replica.placement().raftGroupOfConsumerGroup(name));
      if (leadership == null) {
        return;
      }
      StoredGroup stored = replica.consumerGroups().storedGroup(name);
      if (stored instanceof ClassicRecord) {
        leadership.groups.computeIfAbsent(name, _ -> load(name, stored));
        return;
      }
      StoringGroup former = leadership.groups.remove(name);
      if (former != null) {
        former.close(
            new BrokerException(BrokerErrors.unavailable(GroupProblem.migrated(name).text())));
      }
    });
  }

  /** The groups in memory for the Raft group that has the most. */
  int mostGroups() {
    return mostGroups;
  }

  private void tick() {
    clock.elapsedMillis(); // The clock treats a long gap between readings as a pause.
    List.copyOf(leaderships.keySet()).forEach(this::leadership);
    for (RaftGroupId raftGroup : replica.placement().hashedRaftGroups()) {
      Leadership leadership = leadership(raftGroup);
      if (leadership != null) {
        // The sessions of a group whose write failed must still expire.
        leadership.groups.replaceAll((name, group) ->
            group.isClosed() ? load(name, replica.consumerGroups().storedGroup(name)) : group);
        leadership.groups.values().forEach(group -> group.run(group.state()::tick));
        leadership.groups.values().removeIf(StoringGroup::isIdle);
      }
    }
    mostGroups = leaderships.values().stream().mapToInt(each -> each.groups.size()).max().orElse(0);
  }

  /** Loads or closes the groups if leadership has changed. Null if this node does not lead. */
  private @Nullable Leadership leadership(RaftGroupId raftGroup) {
    DataGroup data = closed ? null : replica.dataGroup(raftGroup);
    int number = data == null ? -1 : data.leadership();
    boolean leads = data != null && data.leads();
    Leadership known = leaderships.get(raftGroup);
    if (known != null) {
      if (leads && known.number == number) {
        return known;
      }
      leaderships.remove(raftGroup);
      BrokerException moved = closed ? shuttingDown() : notCoordinator(raftGroup);
      known.groups.values().forEach(group -> group.close(moved));
    }
    if (data == null || !leads) {
      return null;
    }
    Leadership begun = new Leadership(number, new HashMap<>());
    for (String name : StoredGroup.withMembers(data.state())) {
      if (replica.consumerGroups().storedGroup(name) instanceof ClassicRecord record
          && record.memberCount() > 0) {
        begun.groups.put(name, load(name, record));
      }
    }
    leaderships.put(raftGroup, begun);
    return begun;
  }

  /** A native group loads as an empty classic one. Apply rejects its writes while it is in use. */
  private StoringGroup load(String name, @Nullable StoredGroup stored) {
    ClassicRecord record =
        stored instanceof ClassicRecord classic
            ? classic
            : ClassicRecord.empty(stored == null ? 0 : stored.version(), clock.nowMillis());
    return new StoringGroup(record, limits, clock, next -> store(name, next));
  }

  private CompletableFuture<Void> store(String name, ClassicRecord record) {
    CompletableFuture<Void> stored = new CompletableFuture<>();
    thread.whenDone(
        replica.consumerGroups().updateClassicGroup(name, record),
        outcome -> {
          if (outcome instanceof Outcome.GroupUpdated) {
            LOG.debug(
                "group {}: generation {} is {} with {} members",
                name,
                record.generation(),
                record.phase(),
                record.memberCount());
            stored.complete(null);
          } else {
            stored.completeExceptionally(new BrokerException(error(name, outcome)));
          }
        });
    return stored;
  }

  private BrokerError error(String name, @Nullable Outcome outcome) {
    return outcome == null
        ? BrokerErrors.unknownOutcome("the update of group " + name + " failed")
        : OutcomeMapping.error(replica.placement(), name, outcome);
  }

  private BrokerException notCoordinator(RaftGroupId raftGroup) {
    NodeId leader = replica.leader(raftGroup);
    return new BrokerException(
        BrokerErrors.notLeader(replica.placement(), replica.self().equals(leader) ? null : leader));
  }

  private static BrokerException shuttingDown() {
    return new BrokerException(BrokerErrors.unavailable("the node is shutting down"));
  }

  /** Fails the requests that wait. Members have their session timeout to find the next node. */
  @Override
  public void close() {
    thread.execute(() -> {
      closed = true;
      List.copyOf(leaderships.keySet()).forEach(this::leadership);
    });
    thread.close();
  }

  private record Clocks(ElapsedClock elapsed, InstantSource wall) implements GroupClock {
    @Override
    public long elapsedMillis() {
      return elapsed.millis();
    }

    @Override
    public long nowMillis() {
      return wall.millis();
    }
  }
}

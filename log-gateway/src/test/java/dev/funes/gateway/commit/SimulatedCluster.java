package dev.funes.gateway.commit;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Futures;
import dev.funes.concurrent.ManualClock;
import dev.funes.concurrent.Scheduler;
import dev.funes.concurrent.TaskClock;
import dev.funes.gateway.GatewayException;
import dev.funes.log.LogSettings;
import dev.funes.replication.command.Command;
import dev.funes.time.ClusterTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Three nodes and three data Raft groups on one manual clock, with their network and its faults.
 */
final class SimulatedCluster implements AutoCloseable {
  static final List<NodeId> NODES = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
  static final Topic TOPIC =
      new Topic("results", 1, 6, new LogSettings(16 << 20, 86_400_000, -1, -1), Map.of());

  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

  /** Longer than the timeout of a transaction, and than the retries of a commit. */
  static final int OUTAGE_MILLIS_MAX = 25_000;

  final ManualClock clock;
  final Random random;
  final ClusterTime time;
  final ClusterView view;
  final SimulatedQueue queue = new SimulatedQueue();
  final List<SimulatedRaftGroup> groups = new ArrayList<>();

  /** What must never happen, whatever is injected. */
  final List<String> faults = new ArrayList<>();

  /** The calls between nodes, by the type of their request. */
  final Map<String, Integer> calls = new TreeMap<>();

  private final Map<NodeId, SimulatedNode> nodes = new TreeMap<>();
  private final Set<NodeId> isolated = new HashSet<>();
  private boolean isFaulty;

  /** Node N leads Raft group N at first. */
  SimulatedCluster(long seed, Path directory) throws IOException {
    clock = new ManualClock(seed);
    random = new Random(seed);
    time = ClusterTime.of(() -> START.plusNanos(clock.nanos()));
    List<NodeEndpoint> endpoints =
        NODES.stream()
            .map(id -> new NodeEndpoint(id, "localhost", 1000 + id.value(), 2000 + id.value()))
            .toList();
    view =
        ClusterView.empty(new Placement("simulation", endpoints, NODES.size(), NODES.size()))
            .withFeatureLevel(FeatureLevel.SUPPORTED)
            .with(TOPIC);
    for (NodeId id : NODES) {
      groups.add(new SimulatedRaftGroup(this, new RaftGroupId(id.value()), directory));
    }
    for (NodeId id : NODES) {
      nodes.put(id, new SimulatedNode(this, id));
      group(new RaftGroupId(id.value())).elect(id);
    }
    for (int i = 0; i < TOPIC.partitionCount(); i++) {
      SimulatedRaftGroup group = groupOf(TOPIC.partition(i));
      var _ =
          group
              .on(new NodeId(group.id.value()))
              .propose(
                  new Command.PutPartition(TOPIC.partition(i), TOPIC.name(), TOPIC.settings()));
    }
    clock.advance(Duration.ofSeconds(1));
  }

  SimulatedNode node(NodeId id) {
    return nodes.get(id);
  }

  /** It may have crashed. */
  SimulatedNode anyNode() {
    return node(NODES.get(random.nextInt(NODES.size())));
  }

  SimulatedRaftGroup group(RaftGroupId id) {
    return groups.get(id.value() - 1);
  }

  SimulatedRaftGroup groupOf(PartitionId partition) {
    return group(view.placement().raftGroupOf(partition));
  }

  void afterMillis(long millis, Runnable task) {
    clock.schedule(TimeUnit.MILLISECONDS.toNanos(millis), task);
  }

  /** Always false while no faults are injected. */
  boolean fails(double probability) {
    return isFaulty && random.nextDouble() < probability;
  }

  /**
   * Runs an operation on another node. The request may arrive after the caller has given up.
   *
   * @param caller the clock of a node, or that of the cluster for a client
   */
  <R> CompletableFuture<R> call(
      TaskClock caller,
      NodeId to,
      int millisMax,
      Function<String, BrokerError> noResponse,
      Function<SimulatedNode, CompletableFuture<R>> operation) {
    CompletableFuture<R> result = new CompletableFuture<>();
    Scheduler.Task timeout =
        caller.schedule(
            TimeUnit.MILLISECONDS.toNanos(millisMax),
            () ->
                result.completeExceptionally(new BrokerException(noResponse.apply("no response"))));
    SimulatedNode callee = node(to);
    transmit(
        caller,
        callee,
        () -> {
          var _ =
              Futures.call(() -> operation.apply(callee))
                  .whenComplete((response, failure) ->
                      transmit(
                          callee,
                          caller,
                          () -> {
                            timeout.cancel();
                            Futures.into(result).accept(response, checked(failure));
                          }));
        });
    return result;
  }

  /** Notes a failure that no fault explains. */
  Throwable checked(Throwable failure) {
    Throwable cause = failure == null ? null : BrokerErrors.unwrap(failure);
    if (cause != null && !(cause instanceof BrokerException || cause instanceof GatewayException)) {
      faults.add(cause + " at " + List.of(cause.getStackTrace()).getFirst());
    }
    return cause;
  }

  private void transmit(TaskClock from, TaskClock to, Runnable arrival) {
    if (!isIsolated(from) && !isIsolated(to) && !fails(0.005)) {
      int millis = fails(0.005) ? random.nextInt(OUTAGE_MILLIS_MAX) : random.nextInt(1, 5);
      to.schedule(TimeUnit.MILLISECONDS.toNanos(millis), arrival);
    }
  }

  private boolean isIsolated(TaskClock party) {
    return party instanceof SimulatedNode node && isolated.contains(node.self());
  }

  void startFaults() {
    isFaulty = true;
    injectNext();
  }

  /** The outages that have begun end by themselves. */
  void stopFaults() {
    isFaulty = false;
  }

  private void injectNext() {
    if (!isFaulty) {
      return;
    }
    NodeId id = anyNode().self();
    boolean isHealthy =
        isolated.isEmpty() && nodes.values().stream().allMatch(each -> each.isAlive);
    int kind = random.nextInt(10);
    if (kind == 0 && isHealthy) {
      crash(id);
    } else if (kind == 1 && isHealthy) {
      isolated.add(id);
      replaceLeader(id);
      afterMillis(outageMillis(), () -> isolated.remove(id));
    } else {
      reelect(
          groups.get(random.nextInt(groups.size())),
          kind == 2 ? outageMillis() : random.nextInt(300));
    }
    afterMillis(random.nextInt(6_000), this::injectNext);
  }

  /** The node restarts by itself. */
  void crash(NodeId id) {
    node(id).crash();
    replaceLeader(id);
    groups.forEach(group -> group.on(id).stepDown());
    afterMillis(outageMillis(), () -> nodes.put(id, new SimulatedNode(this, id)));
  }

  private int outageMillis() {
    return random.nextInt(random.nextBoolean() ? OUTAGE_MILLIS_MAX : 2_000);
  }

  private void replaceLeader(NodeId failed) {
    groups.stream()
        .filter(group -> group.isLedBy(failed))
        .forEach(group -> reelect(group, random.nextInt(1_000)));
  }

  void reelect(SimulatedRaftGroup group, int millis) {
    if (group.hasLeader()) {
      group.depose();
      afterMillis(
          millis,
          () -> {
            List<SimulatedNode> candidates =
                nodes.values().stream().filter(each -> each.isAlive && !isIsolated(each)).toList();
            group.elect(candidates.get(random.nextInt(candidates.size())).self());
          });
    }
  }

  @Override
  public void close() {
    groups.forEach(SimulatedRaftGroup::close);
  }
}

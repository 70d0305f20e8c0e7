package dev.funes.raft.paths;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.PollRounds;
import dev.funes.cluster.UnreachableNodes;
import dev.funes.raft.PeerPort;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Runs the real {@link PathMonitor} of each node on simulated time, probes and polls. */
final class SimulatedNetwork {
  record Path(NodeId from, NodeId to, PeerPort port) {}

  private record Event(long millis, long order, Runnable action) {}

  final Map<NodeId, PathMonitor> monitors = new TreeMap<>();
  final Map<NodeId, UnreachableNodes> unreachable = new TreeMap<>();
  final Set<NodeId> rejecting = new HashSet<>();
  final Set<NodeId> stopped = new HashSet<>();
  final Map<NodeId, Integer> checks = new TreeMap<>();
  Predicate<Path> blocked = _ -> false;

  /** False if only new connections are blocked. */
  boolean blocksExisting = true;

  /** The share of handshakes that are lost on paths that are not blocked. */
  double loss;

  long millis;

  private final Random random;
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::millis).thenComparingLong(Event::order));
  private long order;

  SimulatedNetwork(int nodeCount, Random random) {
    this.random = random;
    List<NodeEndpoint> nodes =
        IntStream.rangeClosed(1, nodeCount)
            .mapToObj(id -> new NodeEndpoint(new NodeId(id), "host-" + id, 7070, 7080))
            .toList();
    Placement placement = new Placement("c", nodes, 3, nodeCount);
    for (NodeEndpoint node : nodes) {
      NodeId id = node.id();
      unreachable.put(id, new UnreachableNodes());
      monitors.put(
          id,
          new PathMonitor(
              id,
              () -> placement,
              own(id),
              (request, reported) -> check(id, request, reported),
              unreachable.get(id),
              () -> millis,
              () -> {}));
      PollRounds rounds = new PollRounds(id);
      every(1_000, () -> rounds.next(placement).forEach(peer -> poll(id, peer)));
    }
  }

  private PathMonitor.Own own(NodeId id) {
    return new PathMonitor.Own() {
      @Override
      public boolean portsOpen() {
        return true;
      }

      @Override
      public boolean serves() {
        return !rejecting.contains(id);
      }

      @Override
      public int entriesPort() {
        return 7081;
      }
    };
  }

  /** Whether an existing connection works. */
  boolean carries(NodeId from, NodeId to, PeerPort port) {
    return !stopped.contains(to) && !(blocksExisting && blocked.test(new Path(from, to, port)));
  }

  private void poll(NodeId from, NodeId to) {
    if (carries(from, to, PeerPort.PORT) && !unreachable.get(from).contains(to)) {
      monitors.get(from).callSucceeded(to, monitors.get(to).unreached());
    } else {
      after(500, () -> monitors.get(from).callFailed(to));
    }
  }

  private CompletableFuture<PeerChecks.Result> check(
      NodeId from, PeerChecks.Request request, Consumer<PathReport> reported) {
    checks.merge(from, 1, Integer::sum);
    NodeId to = request.node().id();
    CompletableFuture<PeerChecks.Result> result = new CompletableFuture<>();
    Map<PeerPort, ProbeOutcome> outcomes = new EnumMap<>(PeerPort.class);
    AtomicReference<PathReport> report = new AtomicReference<>();
    for (PeerPort port : PeerPort.values()) {
      Path path = new Path(from, to, port);
      Consumer<ProbeOutcome> end =
          outcome -> {
            outcomes.put(port, outcome);
            if (outcomes.size() == PeerPort.values().length) {
              result.complete(new PeerChecks.Result(outcomes, 7081, report.get()));
            }
          };
      Runnable arrive =
          () -> {
            if (!stopped.contains(to)) {
              report.set(monitors.get(to).greeted(request.alert()));
              reported.accept(report.get());
            }
            end.accept(stopped.contains(to) ? ProbeOutcome.REFUSED : ProbeOutcome.ECHOED);
          };
      // TCP repeats a lost handshake after a second.
      Runnable repeat =
          () -> {
            if (isLost(path)) {
              after(500, () -> end.accept(ProbeOutcome.NO_RESPONSE));
            } else {
              arrive.run();
            }
          };
      if (isLost(path)) {
        after(1_000, repeat);
      } else {
        after(1 + random.nextInt(20), arrive);
      }
    }
    return result;
  }

  private boolean isLost(Path path) {
    return blocked.test(path) || random.nextDouble() < loss;
  }

  /** The first run has a random delay, so that the nodes are out of step. */
  void every(int periodMillis, Runnable action) {
    after(random.nextInt(periodMillis), () -> repeat(periodMillis, action));
  }

  private void repeat(int periodMillis, Runnable action) {
    action.run();
    after(periodMillis, () -> repeat(periodMillis, action));
  }

  private void after(long delayMillis, Runnable action) {
    events.add(new Event(millis + delayMillis, order++, action));
  }

  void run(long durationMillis) {
    long end = millis + durationMillis;
    while (events.element().millis <= end) {
      Event event = events.remove();
      millis = event.millis;
      event.action.run();
    }
    millis = end;
  }
}

package dev.funes.raft.paths;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.UnreachableNodes;
import dev.funes.raft.PathFailure;
import dev.funes.raft.PeerPath;
import dev.funes.raft.PeerPaths;
import dev.funes.raft.PeerPort;
import dev.funes.raft.RemoteLinks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when to check the paths to each other node, and keeps the results. Thread-safe.
 *
 * <table>
 *   <caption>The interval between two checks of a node</caption>
 *   <tr><td>It shows a symptom, or a path to it is broken<td>1 s
 *   <tr><td>It is a neighbor, during an alert<td>1 s
 *   <tr><td>It is a neighbor, and does not serve or any path is broken<td>5 s
 *   <tr><td>Otherwise, one node in turn<td>30 s
 * </table>
 *
 * <p>The neighbors are all nodes of a small cluster, and otherwise the voters of this node's Raft
 * groups. An alert follows a change or a new symptom. Probes pass it on, but only once.
 */
public final class PathMonitor implements PeerPaths, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PathMonitor.class);

  static final long SWEEP_MILLIS = 30_000;
  static final int CHECKS_IN_FLIGHT_MAX = 16;
  private static final long FAST_MILLIS = 1_000;
  private static final long SLOW_MILLIS = 5_000;
  private static final long ALERT_MILLIS = 8_000;
  private static final long SHORT_ALERT_MILLIS = 3_000;
  private static final long REFRESH_MILLIS_MAX = PortProbe.STEP_MILLIS_MAX + 250;

  /** The state of this node, for its report. Thread-safe. */
  public interface Own {
    boolean portsOpen();

    boolean serves();

    int entriesPort();
  }

  private final Supplier<Placement> placements;
  private final PeerChecks checks;
  private final UnreachableNodes unreachable;
  private final LongSupplier millis;
  private final Runnable onClose;
  private final PeerStates states;
  private long sweptMillis;
  private long alertEndMillis = PeerState.NEVER;
  private long passOnEndMillis = PeerState.NEVER;
  private boolean closed;

  PathMonitor(
      NodeId self,
      Supplier<Placement> placements,
      Own own,
      PeerChecks checks,
      UnreachableNodes unreachable,
      LongSupplier millis,
      Runnable onClose) {
    this.states = new PeerStates(self, own);
    this.placements = placements;
    this.checks = checks;
    this.unreachable = unreachable;
    this.millis = millis;
    this.onClose = onClose;
    this.sweptMillis = millis.getAsLong();
  }

  /**
   * Creates a monitor that probes over the network.
   *
   * @param unreachable is maintained by the monitor
   */
  public static PathMonitor of(
      NodeId self,
      Supplier<Placement> placements,
      Own own,
      RemoteLinks remote,
      UnreachableNodes unreachable) {
    ExecutorService threads =
        Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("funes-path-probe-" + self + "-", 0).factory());
    PortProbe probe = new PortProbe(placements.get().clusterId(), PortProbe.STEP_MILLIS_MAX);
    return new PathMonitor(
        self,
        placements,
        own,
        new SocketChecks(probe, remote, threads),
        unreachable,
        () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
        threads::shutdown);
  }

  /**
   * Starts the checks that are due, and updates the unreachable nodes. One thread calls it a few
   * times a second. Does not block.
   *
   * @param voters the other voters of this node's Raft groups
   * @param silent the nodes that should send Raft messages, but do not
   * @param suspects the nodes with any other symptom
   */
  public PathMap check(Set<NodeId> voters, Set<NodeId> silent, Set<NodeId> suspects) {
    PathMap map;
    Set<NodeId> lost;
    synchronized (this) {
      long now = millis.getAsLong();
      states.update(placements.get());
      states.setPeers(voters);
      for (PeerState state : states.all()) {
        NodeId node = state.endpoint.id();
        observe(state, silent.contains(node), suspects.contains(node), now);
      }
      boolean troubled = states.isTroubled();
      start(state -> now - state.startedMillis >= intervalMillis(state, troubled, now), now);
      sweep(now);
      map = states.map(troubled, unreachable.snapshot(), now);
      lost = states.unreachable(map);
    }
    // The listeners fail calls, which must not happen under the lock.
    unreachable.snapshot().stream()
        .filter(node -> !lost.contains(node))
        .forEach(unreachable::remove);
    lost.forEach(unreachable::add);
    return map;
  }

  private void observe(PeerState state, boolean isSilent, boolean isSuspect, long now) {
    if (state.isSilent && !isSilent && state.hasBrokenPath()) {
      // The network may be back, and a check in flight would report the past.
      state.inFlight = null;
      state.checkNumber++;
      state.startedMillis = now - FAST_MILLIS;
    }
    state.isSilent = isSilent;
    if (isSilent || isSuspect) {
      suspect(state, now);
    }
  }

  private void suspect(PeerState state, long now) {
    if (now - state.symptomMillis > SWEEP_MILLIS) {
      alert(now + SHORT_ALERT_MILLIS, true);
    }
    state.symptomMillis = now;
    state.isSuspected = true;
  }

  private void alert(long endMillis, boolean passesOn) {
    alertEndMillis = Math.max(alertEndMillis, endMillis);
    if (passesOn) {
      passOnEndMillis = Math.max(passOnEndMillis, endMillis);
    }
  }

  private long intervalMillis(PeerState state, boolean troubled, long now) {
    boolean isNeighbor = states.isNeighbor(state);
    if (state.isSuspected
        || state.hasBrokenPath()
        || state.hasSilentPort()
        || (isNeighbor && now < alertEndMillis)) {
      return FAST_MILLIS;
    }
    return !state.unreached().isEmpty() || (isNeighbor && (troubled || !state.serves()))
        ? SLOW_MILLIS
        : Long.MAX_VALUE;
  }

  private void sweep(long now) {
    if (now - sweptMillis >= SWEEP_MILLIS) {
      sweptMillis = now;
      states.all().stream()
          .filter(state -> state.inFlight == null)
          .min(Comparator.comparingLong(state -> state.startedMillis))
          .ifPresent(oldest -> start(oldest::equals, now));
    }
  }

  /** Starts the checks that have waited longest. */
  private void start(Predicate<PeerState> isDue, long now) {
    List<PeerState> due = new ArrayList<>();
    int free = closed ? 0 : CHECKS_IN_FLIGHT_MAX;
    for (PeerState state : states.all()) {
      if (state.inFlight != null) {
        free--;
      } else if (isDue.test(state)) {
        due.add(state);
      }
    }
    due.sort(Comparator.comparingLong(state -> state.startedMillis));
    for (PeerState state : due.subList(0, Math.clamp(free, 0, due.size()))) {
      start(state, now);
    }
  }

  private void start(PeerState state, long now) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    long check = ++state.checkNumber;
    state.inFlight = done;
    state.startedMillis = now;
    state.isSuspected = false;
    var request = new PeerChecks.Request(state.endpoint, state.entriesPort, now < passOnEndMillis);
    var _ =
        checks
            .start(request, report -> reported(state, check, report))
            .thenAccept(result -> checked(state, check, result))
            .whenComplete((_, _) -> done.complete(null));
  }

  private synchronized void reported(PeerState state, long check, PathReport report) {
    if (check == state.checkNumber) {
      if (!report.broken().equals(state.report == null ? Map.of() : state.report.broken())) {
        alert(millis.getAsLong() + ALERT_MILLIS, false);
      }
      state.report = report;
    }
  }

  private synchronized void checked(PeerState state, long check, PeerChecks.Result result) {
    if (check != state.checkNumber) {
      return;
    }
    state.inFlight = null;
    Set<PeerPort> before = state.brokenPorts();
    state.record(result);
    if (!closed && !before.equals(state.brokenPorts())) {
      alert(millis.getAsLong() + ALERT_MILLIS, true);
      state.paths.forEach(path -> logChange(path, before.contains(path.port())));
    }
  }

  private static void logChange(PeerPath path, boolean wasBroken) {
    PathFailure failure = path.failure();
    String port = path.port().setting() + " " + path.number();
    if (failure != null && !wasBroken) {
      LOG.warn("this node cannot reach node {} on {}: {}", path.to(), port, failure.describe());
    } else if (failure == null && wasBroken) {
      LOG.info("the path to node {} on {} is no longer broken", path.to(), port);
    }
  }

  /** Returns this node's report in response to a probe. */
  public synchronized PathReport greeted(boolean alert) {
    long now = millis.getAsLong();
    if (alert) {
      alert(now + SHORT_ALERT_MILLIS, false);
    }
    return states.report(now);
  }

  @Override
  public synchronized List<PeerPath> known() {
    return states.known();
  }

  @Override
  public synchronized Set<NodeId> unreached() {
    return states.unreached();
  }

  @Override
  public synchronized CompletableFuture<Void> refresh() {
    long now = millis.getAsLong();
    states.update(placements.get());
    start(
        state ->
            now - state.startedMillis >= (states.isNeighbor(state) ? FAST_MILLIS : SWEEP_MILLIS),
        now);
    return CompletableFuture.allOf(
            states.all().stream()
                .filter(state -> !state.hasBrokenPath() && !state.isPaused)
                .map(state -> state.inFlight)
                .filter(Objects::nonNull)
                .toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, REFRESH_MILLIS_MAX, TimeUnit.MILLISECONDS);
  }

  @Override
  public synchronized void callFailed(NodeId node) {
    PeerState state = states.of(node);
    if (state != null) {
      state.callsFail = true;
      suspect(state, millis.getAsLong());
    }
  }

  @Override
  public synchronized void callSucceeded(NodeId node, Set<NodeId> theirUnreached) {
    PeerState state = states.of(node);
    if (state == null) {
      return;
    }
    state.callsFail = false;
    // A node that no peer can connect to learns it only in this way.
    if (!theirUnreached.equals(state.unreached())) {
      suspect(state, millis.getAsLong());
    }
  }

  @Override
  public synchronized boolean servesClients(NodeId node) {
    PeerState state = states.of(node);
    if (state == null) {
      return false;
    }
    state.isSuspected = true;
    return states.servesClients(state, millis.getAsLong());
  }

  @Override
  public synchronized void close() {
    closed = true;
    onClose.run();
  }
}

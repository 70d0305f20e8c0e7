package dev.funes.server.grpc.peer;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.concurrent.Scheduler;
import dev.funes.server.grpc.transport.PeerDialer;
import dev.funes.time.ClockStatus;
import dev.funes.time.ClusterClock;
import dev.funes.time.PeerSample;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Keeps the {@link ClusterClock} up to date. A round calls only the voters of the metadata, so the
 * cost for each node does not grow with the cluster. Rounds are frequent only after a change.
 * Thread-safe.
 */
public final class ClockRounds implements AutoCloseable {
  private static final long PAUSE_MILLIS_MIN = 100;

  /** The longest pause while the time is not established. */
  private static final long STARTING_PAUSE_MILLIS_MAX = 1_000;

  /** Once a majority has responded, a node that is down must not delay the round for longer. */
  private static final long STRAGGLER_MILLIS = 300;

  /** The nodes whose clocks vote, and their addresses. */
  public record Voters(List<NodeId> ids, Placement placement) {}

  private final ClusterClock clock;
  private final NodeId self;
  private final Consumer<ClockStatus> observer;
  private final PeerClocks peers;
  private final Scheduler thread = new Scheduler("funes-clock");
  private final AtomicBoolean requested = new AtomicBoolean();
  private final Supplier<Voters> current;

  // Only the round that is running uses these.
  private Scheduler.Task next = () -> {};
  private long pauseMillis = PAUSE_MILLIS_MIN;
  private ClockStatus last;

  /** The other nodes learn of a start or a jump from the next round. */
  private boolean hasNews = true;

  /**
   * @param observer is called after each round, and must not block
   */
  public ClockRounds(
      ClusterClock clock,
      NodeId self,
      Supplier<Voters> current,
      PeerDialer dialer,
      Consumer<ClockStatus> observer) {
    this.clock = clock;
    this.self = self;
    this.observer = observer;
    this.current = current;
    this.peers = new PeerClocks(() -> current.get().placement(), dialer, clock.wall());
    this.last = clock.status();
  }

  public ClusterClock clock() {
    return clock;
  }

  /**
   * Starts the rounds.
   *
   * @param waits true to run the first one on the calling thread
   */
  public void start(boolean waits) {
    if (waits) {
      round();
    } else {
      runSoon();
    }
    clock.onJump(this::runSoon);
  }

  /** Tells the others that this node can now be called, and compares the clocks again. */
  public void announce() {
    var _ =
        thread.execute(
            "compare clocks",
            () -> {
              hasNews = true;
              round();
            });
  }

  /** Starts a round at once. Does not block. */
  void runSoon() {
    if (!requested.getAndSet(true)) {
      var _ = thread.execute("compare clocks", this::round);
    }
  }

  private synchronized void round() {
    requested.set(false);
    next.cancel();
    try {
      List<NodeId> voters = current.get().ids();
      clock.update(ask(voters), voters.size(), voters.contains(self));
      ClockStatus status = clock.status();
      boolean hasChanged = status.differsFrom(last);
      hasNews = hasChanged && status.isHeld() != last.isHeld();
      pauseMillis = hasChanged ? PAUSE_MILLIS_MIN : 2 * pauseMillis;
      last = status;
      observer.accept(status);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      pauseMillis = Math.clamp(pauseMillis, PAUSE_MILLIS_MIN, pauseMillisMax());
      next = thread.after("compare clocks", pauseMillis, this::round);
    }
  }

  private long pauseMillisMax() {
    long max = clock.isEstablished() ? ClusterClock.ROUND_MILLIS_MAX : STARTING_PAUSE_MILLIS_MAX;
    return last.isHeld() && last.holdMillis() > 0
        ? Math.clamp(last.holdMillis(), PAUSE_MILLIS_MIN, max)
        : max;
  }

  private List<PeerSample> ask(List<NodeId> voters) throws InterruptedException {
    List<NodeId> others = voters.stream().filter(node -> !node.equals(self)).toList();
    Queue<PeerSample> samples = new ConcurrentLinkedQueue<>();
    Semaphore ended = new Semaphore(0);
    for (NodeId node : others) {
      CompletableFuture<Optional<PeerSample>> call = peers.read(node, hasNews);
      var _ = call.thenAccept(sample -> sample.ifPresent(samples::add)).thenRun(ended::release);
    }
    int needed = voters.size() / 2 + 1 - (voters.size() - others.size());
    for (int left = others.size(); left > 0; left--) {
      boolean isKnown =
          last.isAgreed()
              || samples.stream()
                  .anyMatch(each -> each.reading().cluster() != null && !clock.isEstablished());
      if (samples.size() < needed || !isKnown) {
        ended.acquire();
      } else if (!ended.tryAcquire(STRAGGLER_MILLIS, TimeUnit.MILLISECONDS)) {
        break;
      }
    }
    return List.copyOf(samples);
  }

  @Override
  public void close() {
    thread.shutdownNow();
    peers.close();
  }
}

package dev.funes.broker.move;

import dev.funes.broker.BrokerException;
import dev.funes.broker.MovePeerApi;
import dev.funes.broker.PeerClient;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.PartitionMove;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Backoff;
import dev.funes.concurrent.Futures;
import dev.funes.concurrent.Pacer;
import dev.funes.concurrent.Scheduler;
import dev.funes.log.UnmappedRead;
import dev.funes.proto.v1.ApplyMoveStepRequest;
import dev.funes.proto.v1.ApplyMoveStepResponse;
import dev.funes.proto.v1.DecideMoveRequest;
import dev.funes.proto.v1.DecideMoveResponse;
import dev.funes.proto.v1.ReportMoveRequest;
import dev.funes.proto.v1.ReportMoveResponse;
import dev.funes.replication.metadata.MoveMetadataCommand;
import dev.funes.replication.node.Replica;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the moves whose source this node leads. All state of a move is replicated, so the
 * next leader continues it. Thread-safe.
 */
public final class PartitionMover implements MovePeerApi, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionMover.class);

  private static final Backoff PAUSE_MILLIS = new Backoff(100, 5_000);
  private static final long ENDING_RETRY_MILLIS = 250;

  /**
   * What this node has done since it started.
   *
   * @param lastPause how long the partition of the last move accepted no writes
   */
  public record Totals(long switched, long failedAttempts, long copiedBytes, Duration lastPause) {}

  private final Routing routing;
  private final Replica replica;
  private final MoveCalls calls;
  private final MoveNode node;
  private final MoveEndings endings;
  private final Pacer pacer = new Pacer(Pacer.NO_LIMIT, Duration.ofMillis(50));
  private final Scheduler copyThread = new Scheduler("funes-move");
  private final Scheduler endThread = new Scheduler("funes-move-end");
  private final AtomicBoolean copyQueued = new AtomicBoolean();
  private final AtomicBoolean endQueued = new AtomicBoolean();
  private final LongAdder switched = new LongAdder();
  private final LongAdder failedAttempts = new LongAdder();
  private final LongAdder copiedBytes = new LongAdder();
  private volatile Duration lastPause = Duration.ZERO;
  private volatile @Nullable MoveProgress progress;

  // Only the copying thread uses it.
  private long pauseMillis;

  /** It closes the connections. */
  public PartitionMover(Routing routing, PeerClient peers) {
    this.routing = routing;
    this.replica = routing.replica();
    this.calls = new MoveCalls(routing, peers);
    this.node = new LiveMoveNode(replica, calls, pacer);
    this.endings = new MoveEndings(node);
  }

  public void start(Scheduler timer) {
    timer.every(
        "defer a stuck move", StuckMoves.CHECK_MILLIS, new StuckMoves(replica, this)::check);
    replica.metadata().addListener(_ -> wake());
    replica.addLeadershipListener(_ -> wake());
    wake();
  }

  /** Changes the moves in the metadata. This node may not have applied the change yet. */
  public CompletableFuture<?> decide(MoveMetadataCommand command) {
    return calls.decide(command);
  }

  /** Asks the leader of the move's source how far it has copied. */
  public CompletableFuture<ReportMoveResponse> report(PartitionMove move) {
    var request =
        ReportMoveRequest.newBuilder()
            .setTopicId(move.partition().topicId())
            .setPartition(move.partition().partition())
            .build();
    return Futures.call(() ->
        routing
            .router()
            .route(
                move.from(),
                false,
                () -> CompletableFuture.completedFuture(reportHere(request)),
                leader -> calls.report(leader, request)));
  }

  public Totals totals() {
    return new Totals(switched.sum(), failedAttempts.sum(), copiedBytes.sum(), lastPause);
  }

  @Override
  public CompletableFuture<ApplyMoveStepResponse> applyHere(ApplyMoveStepRequest request) {
    return calls.applyHere(request);
  }

  @Override
  public CompletableFuture<DecideMoveResponse> decideHere(DecideMoveRequest request) {
    return calls.decideHere(request);
  }

  @Override
  public ReportMoveResponse reportHere(ReportMoveRequest request) {
    MoveProgress current = progress;
    return current != null
            && current
                .partition()
                .equals(new PartitionId(request.getTopicId(), request.getPartition()))
        ? current.report()
        : ReportMoveResponse.getDefaultInstance();
  }

  /** Runs on apply threads. */
  private void wake() {
    if (!replica.placement().moves().all().isEmpty()) {
      if (copyQueued.compareAndSet(false, true)) {
        var _ = copyThread.execute("move partitions", this::copyAll);
      }
      queueEndings(0);
    }
  }

  private void queueEndings(long delayMillis) {
    if (endQueued.compareAndSet(false, true)) {
      var _ =
          endThread.after(
              "end partition moves",
              delayMillis,
              () -> {
                endQueued.set(false);
                if (!endings.run()) {
                  queueEndings(ENDING_RETRY_MILLIS);
                }
              });
    }
  }

  private void copyAll() {
    copyQueued.set(false);
    try {
      for (MoveNode.Group source = ledSource(); source != null; source = ledSource()) {
        pacer.sleepMillis(0);
        if (attempt(source)) {
          pauseMillis = 0;
        } else {
          pauseAfterFailure(source);
        }
      }
    } catch (InterruptedException e) {
      LOG.debug("the node is shutting down", e);
    }
    progress = null;
    pauseMillis = 0;
  }

  /** Returns the source of the running move, or null unless this node leads it. */
  private MoveNode.@Nullable Group ledSource() {
    PartitionMove move = replica.placement().moves().running();
    MoveNode.Group source = move == null ? null : node.group(move.from());
    return source != null && source.leads() ? source : null;
  }

  private boolean attempt(MoveNode.Group source) throws InterruptedException {
    int leadership = source.leadership();
    String name = "a partition";
    try {
      ClusterView view = node.syncedView();
      PartitionMove move = view.placement().moves().running();
      Topic topic = move == null ? null : view.topic(move.partition().topicId());
      if (move == null || topic == null || !move.from().equals(source.id())) {
        return true;
      }
      name = topic.name() + ":" + move.partition().partition();
      pacer.reset();
      Duration pause =
          new MoveAttempt(node, view, move, source, leadership, progressOf(move)).run();
      progress = null;
      lastPause = pause;
      switched.increment();
      LOG.info(
          "moved {} from raft group {} to {}; writes paused for {} ms",
          name,
          move.from(),
          move.to(),
          pause.toMillis());
      return true;
    } catch (RuntimeException e) {
      UnmappedRead.recover();
      failedAttempts.increment();
      String problem =
          e instanceof BrokerException rejection ? rejection.error().message() : e.toString();
      MoveProgress current = progress;
      if (current != null && current.failed(problem)) {
        pauseMillis = 0;
        LOG.info("an attempt to move {} has ended: {}", name, problem);
      }
      return false;
    }
  }

  private MoveProgress progressOf(PartitionMove move) {
    MoveProgress current = progress;
    if (current == null || !current.partition().equals(move.partition())) {
      current = new MoveProgress(move.partition(), copiedBytes::add);
      progress = current;
    }
    return current;
  }

  /** Each attempt changes the metadata, so they slow down, unless writers wait for the next one. */
  private void pauseAfterFailure(MoveNode.Group source) throws InterruptedException {
    pauseMillis = PAUSE_MILLIS.next(pauseMillis);
    MoveProgress failed = progress;
    for (long left = pauseMillis; left > 0; left -= PAUSE_MILLIS.min()) {
      pacer.sleepMillis(PAUSE_MILLIS.min());
      if (failed == null
          || source.state().moves().isClosed(failed.partition())
          || !replica.placement().moves().isRunning(failed.partition())) {
        return;
      }
    }
  }

  @Override
  public void close() {
    pacer.close();
    calls.close();
    copyThread.shutdown();
    endThread.shutdown();
  }
}

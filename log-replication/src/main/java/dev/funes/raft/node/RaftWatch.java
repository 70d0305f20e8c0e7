package dev.funes.raft.node;

import static java.util.concurrent.TimeUnit.SECONDS;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Scheduler;
import dev.funes.raft.FatalHandler;
import dev.funes.raft.RaftSettings;
import dev.funes.raft.ratis.SubmissionOutcomes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.LifeCycle;

/**
 * Runs the periodic tasks of this node's Raft groups on one thread: health checks, checkpoints, log
 * purging and leader balancing.
 *
 * <p>Ratis silently closes a group or its whole server after a failure. Nothing restarts them, so
 * this class stops the node.
 */
final class RaftWatch implements AutoCloseable {

  private static final long CHECK_MILLIS = 250;
  private static final long FSYNC_MILLIS = 1_000;
  private static final long STOPPED_NANOS_MAX = SECONDS.toNanos(10);

  private final RaftServer server;
  private final Map<RaftGroupId, LocalRaftGroup> groups;
  private final FatalHandler fatal;
  private final Scheduler thread;
  // A slow disk must not delay the checks.
  private final Scheduler fsyncs;
  private final HeapExhaustionDetector heap =
      new HeapExhaustionDetector(
          System::nanoTime, HeapExhaustionDetector.Collections.ofThisProcess());
  // Set on close and after the first failure, to suppress further reports.
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final Map<LocalRaftGroup, Long> stoppedAtNanos = new HashMap<>(); // watch thread only
  private final Runnable unwatchFiles;
  private final HealthWatch health;

  private RaftWatch(
      RaftServer server,
      Map<RaftGroupId, LocalRaftGroup> groups,
      Path directory,
      NodeId self,
      HealthWatch health,
      FatalHandler fatal) {
    this.server = server;
    this.health = health;
    this.groups = groups;
    this.fatal = fatal;
    this.thread = new Scheduler("raft-watch-" + self);
    this.fsyncs = new Scheduler("raft-applied-" + self);
    // Ratis continues after it fails to persist the term, vote or configuration.
    this.unwatchFiles =
        AtomicFileOutputStream.watchFailures(
            directory,
            e -> {
              if (!stopped.get()) {
                fatal.fatal(
                    "cannot write a file in " + directory + ": " + SubmissionOutcomes.text(e), e);
              }
            });
  }

  static RaftWatch start(
      RaftServer server,
      Map<RaftGroupId, LocalRaftGroup> groups,
      RaftSettings settings,
      NodeId self,
      Supplier<Placement> placements,
      NodeLinks links,
      FatalHandler fatal) {
    HealthWatch health = new HealthWatch(self, settings, links, fatal);
    RaftWatch watch = new RaftWatch(server, groups, settings.directory(), self, health, fatal);
    watch.thread.every("check Raft health", CHECK_MILLIS, watch::check);
    FreshConnections connections =
        new FreshConnections(
            server.getId(),
            peer ->
                server
                    .getServerRpc()
                    .handleException(peer, new IOException("the node is not responding"), true),
            links.paths()::unreached,
            System::nanoTime);
    watch.thread.every(
        "renew Raft connections", CHECK_MILLIS, () -> connections.check(groups.values()));
    watch.thread.every(
        "trigger checkpoints",
        settings.checkpointMillis(),
        () -> {
          for (LocalRaftGroup group : groups.values()) {
            var _ = group.triggerCheckpoint();
          }
        });
    watch.thread.every(
        "purge Raft logs",
        () -> GradualPurge.pauseMillis(groups.values()),
        () -> GradualPurge.step(groups.values()));
    watch.fsyncs.every(
        "fsync applied indexes",
        FSYNC_MILLIS,
        () -> groups.values().forEach(LocalRaftGroup::fsyncAppliedIndex));
    watch.thread.every("check paths and delays", CHECK_MILLIS, () -> health.check(groups));
    if (settings.balanceMillis() > 0) {
      LeaderBalancer balancer =
          new LeaderBalancer(
              self,
              placements,
              settings.balanceMillis(),
              links.probe(),
              links.remote(),
              health::wouldKeep,
              System::nanoTime);
      watch.thread.every("balance leaders", CHECK_MILLIS, () -> balancer.check(groups.values()));
    }
    return watch;
  }

  private void check() {
    if (heap.check(HeapExhaustionDetector.Collections.ofThisProcess())) {
      stopNode(
          HeapExhaustionDetector.cause().advice()
              + " (this process spends its time in garbage collection)");
    }
    if (hasStopped(server.getLifeCycleState())) {
      stopNode("the Raft server on this node stopped unexpectedly");
    }
    stoppedAtNanos.keySet().retainAll(groups.values());
    for (LocalRaftGroup group : groups.values()) {
      // A removed replica stops before it reports the removal, hence the grace period.
      if (!hasStopped(group.lifeCycle()) || group.hasLeft()) {
        stoppedAtNanos.remove(group);
        continue;
      }
      long since = stoppedAtNanos.computeIfAbsent(group, _ -> System.nanoTime());
      if (System.nanoTime() - since > STOPPED_NANOS_MAX) {
        stopNode("raft group " + group.id() + " on this node stopped unexpectedly");
      }
    }
  }

  private void stopNode(String message) {
    if (stopped.compareAndSet(false, true)) {
      fatal.fatal(message, null);
    }
  }

  private static boolean hasStopped(LifeCycle.State state) {
    return switch (state) {
      case CLOSING, CLOSED, EXCEPTION -> true;
      case NEW, STARTING, RUNNING, PAUSING, PAUSED -> false;
    };
  }

  @Override
  public void close() {
    stopped.set(true);
    health.close();
    unwatchFiles.run();
    thread.shutdownNow();
    fsyncs.shutdown();
  }
}

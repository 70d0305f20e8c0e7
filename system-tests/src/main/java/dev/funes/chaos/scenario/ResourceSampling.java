package dev.funes.chaos.scenario;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.NemesisLog;
import dev.funes.chaos.workload.ProcessSampler;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Samples each node's resource usage every ten seconds, and on demand between faults. */
final class ResourceSampling implements AutoCloseable {
  private static final long EVERY_MILLIS = 10_000;
  private static final long AT_REST_NANOS_MIN = TimeUnit.SECONDS.toNanos(60);

  /** The attach signal can terminate a JVM that has just started. */
  private static final long ATTACHABLE_NANOS = TimeUnit.SECONDS.toNanos(15);

  /**
   * A younger process has not filled its thread pools, so a later sample would look like a leak.
   */
  private static final long WARM_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Keeps the forced collections of several nodes from adding up to one stall for a client. */
  private static final long AFTER_COLLECTION_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int STEADY_SAMPLES = 7;
  private static final long STEADY_PAUSE_MILLIS = 20_000;

  private final ChaosCluster cluster;
  private final NemesisLog log;
  private final Thread thread = new Thread(this::run, "sampling");
  private final Map<Integer, Long> atRestNanosByNode = new HashMap<>();
  private Set<String> extraTopics = Set.of();

  ResourceSampling(ChaosCluster cluster, NemesisLog log) {
    this.cluster = cluster;
    this.log = log;
  }

  /** Takes the first sample at rest, and starts the periodic ones. */
  void start(Set<String> extraTopics) {
    this.extraTopics = extraTopics;
    atRestNow();
    thread.setDaemon(true);
    thread.start();
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(EVERY_MILLIS);
        for (ChaosNode node : cluster.nodes()) {
          var _ = sample(node, false, ATTACHABLE_NANOS);
        }
      }
    } catch (InterruptedException e) {
      // Closed.
    }
  }

  /**
   * Samples a recovered cluster. This triggers a full GC, so each node is sampled at most once a
   * minute. A node that is skipped as too young is tried again after the next fault.
   */
  void atRest() {
    for (ChaosNode node : cluster.nodes()) {
      Long last = atRestNanosByNode.get(node.id());
      if (last == null || System.nanoTime() - last >= AT_REST_NANOS_MIN) {
        sampleAtRest(node, WARM_NANOS);
      }
    }
  }

  /** Like {@link #atRest}, without the rate limit, and whatever the age of the processes. */
  void atRestNow() {
    cluster.nodes().forEach(node -> sampleAtRest(node, 0));
  }

  /** Samples a cluster under load and without faults, for long enough to compare. */
  void steadyPhase() throws IOException {
    for (int i = 0; i < STEADY_SAMPLES; i++) {
      Shell.pause(STEADY_PAUSE_MILLIS);
      atRestNow();
    }
  }

  private void sampleAtRest(ChaosNode node, long ageNanosMin) {
    if (sample(node, true, ageNanosMin)) {
      atRestNanosByNode.put(node.id(), System.nanoTime());
      LockSupport.parkNanos(AFTER_COLLECTION_NANOS);
    }
  }

  /** Returns false if the node is down, or has not run for long enough. */
  private boolean sample(ChaosNode node, boolean settled, long ageNanosMin) {
    Process process = node.process();
    long ageNanos = System.nanoTime() - node.startedAtNanos();
    if (process == null || ageNanos <= ageNanosMin) {
      return false;
    }
    boolean young = ageNanos <= WARM_NANOS;
    ProcessSampler.sample(
        log, node.id(), process.pid(), node.disk().data(), extraTopics, settled, young);
    return true;
  }

  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

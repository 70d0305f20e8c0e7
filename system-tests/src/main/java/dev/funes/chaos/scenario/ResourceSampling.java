package dev.funes.chaos.scenario;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.NemesisLog;
import dev.funes.chaos.workload.ProcessSampler;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Samples each node's resource usage every ten seconds, and on demand between faults. */
final class ResourceSampling implements AutoCloseable {
  private static final long EVERY_MILLIS = 10_000;
  private static final long AT_REST_NANOS_MIN = TimeUnit.SECONDS.toNanos(60);

  /** The attach signal can terminate a JVM that has just started. */
  private static final long YOUNG_NANOS = TimeUnit.SECONDS.toNanos(15);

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
  private Set<String> extraTopics = Set.of();
  private long atRestNanos;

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
        sample(false, YOUNG_NANOS);
      }
    } catch (InterruptedException e) {
      // Closed.
    }
  }

  /** Samples a recovered cluster, at most once a minute because it triggers a full GC. */
  void atRest() {
    long now = System.nanoTime();
    if (atRestNanos == 0 || now - atRestNanos >= AT_REST_NANOS_MIN) {
      sample(true, WARM_NANOS);
      atRestNanos = System.nanoTime() | 1;
    }
  }

  /** Like {@link #atRest}, without the rate limit, and whatever the age of the processes. */
  void atRestNow() {
    sample(true, 0);
    atRestNanos = System.nanoTime() | 1;
  }

  /** Samples a cluster under load and without faults, for long enough to compare. */
  void steadyPhase() throws IOException {
    for (int i = 0; i < STEADY_SAMPLES; i++) {
      Shell.pause(STEADY_PAUSE_MILLIS);
      atRestNow();
    }
  }

  private void sample(boolean settled, long ageNanosMin) {
    for (ChaosNode node : cluster.nodes()) {
      Process process = node.process();
      if (process != null && System.nanoTime() - node.startedAtNanos() > ageNanosMin) {
        ProcessSampler.sample(
            log, node.id(), process.pid(), node.disk().data(), extraTopics, settled);
        if (settled) {
          LockSupport.parkNanos(AFTER_COLLECTION_NANOS);
        }
      }
    }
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

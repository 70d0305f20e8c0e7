package dev.funes.chaos.idempotence;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Restarts random nodes one at a time, half of them with SIGKILL. */
final class RestartLoop implements AutoCloseable {
  private static final long DOWN_MILLIS_MAX = 10_000;
  private static final long JOIN_MILLIS = 60_000;

  private final ChaosCluster cluster;
  private final SplittableRandom random;
  private final Duration every;
  private final Consumer<String> journal;
  private final Thread thread = new Thread(this::run, "restarts");
  private volatile boolean stopped;
  private final AtomicInteger count = new AtomicInteger();

  RestartLoop(ChaosCluster cluster, long seed, Duration every, Consumer<String> journal) {
    this.cluster = cluster;
    this.random = new SplittableRandom(seed * 59);
    this.every = every;
    this.journal = journal;
  }

  void start() {
    thread.start();
  }

  int count() {
    return count.get();
  }

  private void run() {
    try {
      while (!stopped) {
        Thread.sleep(every);
        restart();
      }
    } catch (InterruptedException e) {
      // Interrupted by close(), which starts any node that is down.
    } catch (IOException e) {
      journal.accept("node restarts stopped: " + e.getMessage());
    }
  }

  private void restart() throws IOException, InterruptedException {
    cluster.awaitRecovered(); // so that a majority stays
    List<Integer> ids = cluster.nodeIds();
    ChaosNode node = cluster.node(ids.get(random.nextInt(ids.size())));
    boolean kill = random.nextBoolean();
    journal.accept((kill ? "kill -9 of node " : "restart of node ") + node.id());
    if (kill) {
      node.killAndHold();
    } else {
      node.stopAndHold();
    }
    count.incrementAndGet();
    try {
      Thread.sleep(random.nextLong(DOWN_MILLIS_MAX));
    } finally {
      node.start();
    }
  }

  @Override
  public void close() {
    stopped = true;
    thread.interrupt();
    try {
      thread.join(JOIN_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    cluster.nodes().forEach(ChaosNode::start);
  }
}

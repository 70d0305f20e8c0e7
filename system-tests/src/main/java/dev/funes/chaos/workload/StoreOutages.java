package dev.funes.chaos.workload;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.cluster.StoreDirectory;
import dev.funes.chaos.history.StoreOp.Outage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes the store unavailable again and again, independently of the faults. Each outage also loses
 * the objects of segments that the nodes must still have, so a node that deletes a segment without
 * asking the store loses records.
 */
final class StoreOutages extends WorkloadClient {
  private static final Pattern OBJECT = Pattern.compile("-(\\d+)/(\\d+)-[^/]+\\.data$");

  /** Longer than the local retention, so that segments are due for deletion meanwhile. */
  private static final Duration OUTAGE = StoreRun.LOCAL_RETENTION.plusSeconds(3);

  private static final Duration SURELY_LOCAL = StoreRun.LOCAL_RETENTION.minusSeconds(2);
  private static final long PAUSE_MILLIS_MIN = 45_000;
  private static final long PAUSE_MILLIS_MAX = 90_000;

  private final StoreRun run;
  private final ChaosCluster cluster;
  private final StoreDirectory store;
  private final TierWriter writer;

  StoreOutages(StoreRun run, ChaosCluster cluster, StoreDirectory store, TierWriter writer) {
    super(run.shared(), "store-outages");
    this.run = run;
    this.cluster = cluster;
    this.store = store;
    this.writer = writer;
  }

  @Override
  void run() throws InterruptedException {
    SplittableRandom random = run.random(name());
    try {
      do {
        outage();
        pause(random.nextLong(PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX));
      } while (!isStopped());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void outage() throws IOException, InterruptedException {
    Map<ChaosNode, Long> logPositions = new HashMap<>();
    for (ChaosNode node : cluster.nodes()) {
      logPositions.put(node, node.logPosition());
    }
    long beganNanos = run.now();
    int lost;
    store.setAvailable(false);
    try {
      lost = loseObjects();
      Thread.sleep(OUTAGE);
    } finally {
      store.setAvailable(true);
    }
    long reports = 0;
    for (var each : logPositions.entrySet()) {
      reports += each.getKey().logSince(each.getValue()).lines().filter(this::isReport).count();
    }
    run.log().add(new Outage(run.now(), beganNanos, lost, reports));
  }

  private boolean isReport(String line) {
    return (line.contains("WARN") || line.contains("ERROR"))
        && line.contains(store.path().toString());
  }

  private int loseObjects() throws IOException {
    int lost = 0;
    // Unlike Files.walk, find goes on if a node has just renamed a file.
    for (String file :
        Shell.run("find", store.objects().resolve("tier").toString()).text().lines().toList()) {
      Matcher name = OBJECT.matcher(file);
      if (name.find()
          && writer.isYoungerThan(
              SURELY_LOCAL, Integer.parseInt(name.group(1)), Long.parseLong(name.group(2)))
          && Files.deleteIfExists(Path.of(file))) {
        lost++;
      }
    }
    return lost;
  }
}

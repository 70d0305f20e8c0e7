package dev.funes.chaos.workload;

import dev.funes.chaos.check.CheckReport;
import dev.funes.chaos.check.Checks;
import dev.funes.chaos.history.CheckLimits;
import dev.funes.chaos.history.History;
import dev.funes.chaos.history.RunInfo;
import dev.funes.client.NodeAddress;
import dev.funes.client.ServerAddress;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Small runs against a cluster in this process. */
final class Runs {
  private Runs() {}

  static List<NodeAddress> nodes(FunesCluster cluster) {
    List<NodeAddress> nodes = new ArrayList<>();
    for (ServerAddress address : ServerAddress.parseAll(cluster.addresses())) {
      nodes.add(new NodeAddress(nodes.size() + 1, address.host(), address.port()));
    }
    return List.copyOf(nodes);
  }

  /** Runs every check but C13, because nodes in this process cannot be sampled. */
  static CheckReport check(History history) {
    return new Checks(
            Checks.all().checks().stream().filter(check -> !check.name().equals("C13")).toList())
        .run(history);
  }

  static WorkloadSettings settings(String topic) {
    return new WorkloadSettings(
        List.of(RunInfo.TopicPlan.of(topic, 3, 1 << 20)),
        2,
        1,
        300,
        256,
        BulkLoad.NONE,
        1,
        2,
        true,
        Duration.ofMinutes(2),
        KafkaLoad.NONE);
  }

  static RunInfo info(WorkloadSettings settings, long seed) {
    return new RunInfo(
        (int) seed,
        seed,
        "test",
        System.currentTimeMillis(),
        settings.topics(),
        settings.idempotent(),
        settings.kafkaPlan(),
        new CheckLimits(30_000, 30_000, 30_000, 10, 60), // a slow machine is no violation here
        "");
  }
}

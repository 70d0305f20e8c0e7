package dev.funes.kafka;

import dev.funes.cluster.Placement;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import org.awaitility.Awaitility;

/** Waits for the leadership transfers that follow the start of a cluster. */
public final class PreferredLeaders {
  private PreferredLeaders() {}

  public static void await(FunesCluster cluster) {
    Placement placement = cluster.node(1).replica().placement();
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .until(
            () ->
                placement.raftGroups().stream()
                    .allMatch(
                        group ->
                            cluster
                                .node(placement.preferredLeader(group).value())
                                .replica()
                                .status(group)
                                .leaderReady()));
  }
}

package dev.funes.broker.metrics;

import static dev.funes.broker.metrics.States.following;
import static dev.funes.broker.metrics.States.leaderless;
import static dev.funes.broker.metrics.States.leading;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.RecentReplication.Election;
import dev.funes.cluster.NodeId;
import dev.funes.replication.node.ReplicaState;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReplicaMetersTest {
  private final PrometheusMeterRegistry registry = NodeRegistry.create();
  private final ReplicaMeters meters = new ReplicaMeters(registry, InstantSource.system());
  private final ReplicaSampler sampler = new ReplicaSampler();

  private String scrapeAt(int second, ReplicaState... states) {
    sampler.sample(List.of(states), TimeUnit.SECONDS.toNanos(second), second * 1_000L);
    meters.update(sampler.latest().values());
    return registry.scrape();
  }

  @Test
  void followerLagIsTheAgeOfTheOldestMissingEntry() {
    scrapeAt(0, leading(10, 10));
    scrapeAt(1, leading(20, 10));
    scrapeAt(4, leading(30, 10));

    assertThat(scrapeAt(9, leading(40, 25)))
        .contains("funes_follower_lag_entries{follower=\"2\",raft_group=\"1\"} 15.0")
        .contains("funes_follower_lag_seconds{follower=\"2\",raft_group=\"1\"} 5.0");
    assertThat(scrapeAt(60, leading(40, 40)))
        .contains("funes_follower_lag_seconds{follower=\"2\",raft_group=\"1\"} 0.0");
  }

  @Test
  void lagKeepsGrowingDuringALongOutage() {
    IndexLag lag = new IndexLag();

    for (long time = 0; time < 5_000; time++) {
      assertThat(lag.update(time + 1, 0, time)).isEqualTo(time);
    }
    assertThat(lag.update(5_000, 5_000, 5_000)).isZero();
  }

  @Test
  void electionsAndLeaderChangesCountFromTheFirstLeader() {
    scrapeAt(0, leaderless(0));
    scrapeAt(1, following(2, 7, 5, 5));
    assertThat(scrapeAt(2, leaderless(8))).contains("funes_raft_leaderless{raft_group=\"1\"} 1.0");
    scrapeAt(3, following(2, 8, 5, 5));

    assertThat(scrapeAt(4, following(3, 10, 5, 5)))
        .contains("funes_raft_elections_total{raft_group=\"1\"} 3.0")
        .contains("funes_raft_leader_changes_total{raft_group=\"1\"} 1.0");
    assertThat(sampler.elections())
        .containsExactly(
            new Election(3_000, States.GROUP, 8, new NodeId(2)),
            new Election(4_000, States.GROUP, 10, new NodeId(3)));
    scrapeAt(1_000, following(3, 10, 5, 5));
    assertThat(sampler.elections()).isEmpty();
  }

  @Test
  void metersLeaveWithTheLeadershipAndWithTheReplica() {
    assertThat(scrapeAt(0, leading(1, 1))).contains("funes_follower_");
    assertThat(scrapeAt(1, following(2, 2, 1, 1))).doesNotContain("funes_follower_").isNotEmpty();
    assertThat(scrapeAt(2)).isEmpty();
    assertThat(scrapeAt(3, leading(1, 1))).contains("funes_raft_leader{raft_group=\"1\"} 1.0");
  }
}

package dev.funes.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.ClusterDescription;
import dev.funes.client.CopyDescription;
import dev.funes.client.NodeAddress;
import dev.funes.client.NodeDescription;
import dev.funes.client.NodeScrub;
import dev.funes.client.RaftGroupDescription;
import dev.funes.client.RaftGroupPlacement;
import dev.funes.client.RaftReplicaDescription;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** Each test describes a cluster as a function of the second. Node 2 is the one that recovers. */
class RebuildDeadlineTest {
  private static final List<Integer> VOTERS = List.of(1, 2, 3);
  private static final long HALF_HOUR = 1_800;

  @Test
  void aSlowReplayIsAwaited() {
    assertThat(failure(HALF_HOUR, second -> with(second, replica(2, second / 60, 9_000))))
        .isEmpty();
  }

  @Test
  void aSlowCopyIsAwaited() {
    assertThat(failure(HALF_HOUR, second -> with(second, copying(second / 60)))).isEmpty();
  }

  @Test
  void aSlowRepairIsAwaited() {
    assertThat(failure(HALF_HOUR, second -> cluster(VOTERS, second / 60))).isEmpty();
  }

  @Test
  void changesOfTheVotersAreAwaited() {
    assertThat(failure(HALF_HOUR, second -> cluster(List.of(1, 2, 3 + (int) second / 120), 0)))
        .isEmpty();
  }

  @Test
  void votersThatGoBackAndForthAreNoProgress() {
    assertThat(failure(HALF_HOUR, second -> cluster(List.of(1, 2, 3 + (int) second % 2), 0)))
        .startsWith("waited 181 s");
  }

  @Test
  void aReplayFailsThreeMinutesAfterItStopsAlthoughAnotherReplicaAdvances() {
    assertThat(failure(HALF_HOUR, second -> with(second, replica(2, Math.min(second, 600), 9_000))))
        .isEqualTo("waited 780 s for a test, the last 180 s without progress: node 2 is behind");
  }

  @Test
  void aCopyThatStopsFails() {
    assertThat(failure(HALF_HOUR, second -> with(second, copying(Math.min(second, 100)))))
        .startsWith("waited 280 s");
  }

  @Test
  void aNodeThatDoesNotRespondFails() {
    var silent = new RaftReplicaDescription(address(2), null, null, null);

    assertThat(failure(HALF_HOUR, second -> with(second, silent))).startsWith("waited 180 s");
  }

  @Test
  void aCopyThatKeepsStartingOverFails() {
    assertThat(failure(HALF_HOUR, second -> with(second, copying(second % 30))))
        .startsWith("waited 329 s");
  }

  @Test
  void aReplayThatKeepsStartingOverFails() {
    assertThat(failure(HALF_HOUR, second -> with(second, replica(2, second % 30, 9_000))))
        .startsWith("waited 359 s");
  }

  @Test
  void aReplicaThatNeverGainsOnItsLeaderFailsAfterAnHour() {
    assertThat(failure(3 * HALF_HOUR, second -> with(second, replica(2, second, 100 + second))))
        .startsWith("waited 3600 s for a test, which advances but does not end");
  }

  /** Returns the message with which a wait fails within so many seconds; empty if it does not. */
  private static String failure(long seconds, LongFunction<ClusterDescription> cluster) {
    AtomicLong nanos = new AtomicLong();
    RebuildDeadline deadline = new RebuildDeadline(nanos::get);
    try {
      for (long second = 0; second < seconds; second++) {
        nanos.set(TimeUnit.SECONDS.toNanos(second));
        deadline.observe(cluster.apply(second));
        deadline.check("a test", "node 2 is behind");
      }
      return "";
    } catch (IOException e) {
      return e.getMessage();
    }
  }

  /** Adds a healthy replica under load, which is behind most of the time, but never for long. */
  private static ClusterDescription with(long second, RaftReplicaDescription recovering) {
    return cluster(VOTERS, 0, replica(1, 100 * second, second % 5 == 0 ? 0 : 200), recovering);
  }

  private static ClusterDescription cluster(
      List<Integer> voters, long repairedBatches, RaftReplicaDescription... replicas) {
    var scrub = new NodeScrub(true, 0, 0, 0, 0, 1_000, repairedBatches, 0, 1, "");
    var node =
        new NodeDescription(
            address(2),
            true,
            "",
            0,
            0,
            0,
            0,
            0,
            0,
            false,
            scrub,
            "",
            0,
            Map.of(),
            "",
            null,
            List.of(),
            false,
            List.of());
    var placement = new RaftGroupPlacement(voters, voters, "");
    var group = new RaftGroupDescription(1, address(1), 1, List.of(replicas), 1, placement);
    return new ClusterDescription(
        "test",
        1,
        List.of(node),
        List.of(group),
        false,
        List.of(),
        List.of(),
        3,
        false,
        0,
        0,
        Optional.empty(),
        List.of(),
        List.of());
  }

  private static RaftReplicaDescription replica(int node, long appliedIndex, long lagEntries) {
    return new RaftReplicaDescription(address(node), appliedIndex, lagEntries, null);
  }

  private static RaftReplicaDescription copying(long doneBytes) {
    return new RaftReplicaDescription(
        address(2), 0L, 9_000L, new CopyDescription(1, doneBytes, 9_000));
  }

  private static NodeAddress address(int node) {
    return new NodeAddress(node, "127.0.0.1", 7_070 + node);
  }
}

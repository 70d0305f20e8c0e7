package dev.funes.time;

import static dev.funes.time.ClusterClock.HOLD;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.funes.time.SimulatedNodes.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The time at which credentials are checked. */
class CredentialTimeTest {
  private static final Duration MONTH = ofDays(30);

  private SimulatedNodes cluster;

  @Test
  void aNewNodeWithoutAMajorityUsesItsOwnClock() {
    cluster = new SimulatedNodes(3);

    cluster.node(1).start();

    assertChecksAt(ZERO, cluster.node(1));
    assertThat(cluster.node(1).clock.possibleTimes()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aLongDowntimeCountsAtOnceHoweverManyNodesReturn(int returning) {
    cluster = SimulatedNodes.started(3);
    cluster.nodes.forEach(Node::stop);
    cluster.pass(MONTH);

    cluster.nodes.subList(0, returning).forEach(Node::start);
    cluster.run(ofSeconds(2));

    for (Node node : cluster.running()) {
      assertThat(node.clock.moment().isHeld()).isTrue();
      assertChecksAt(ZERO, node);
      assertThat(node.clock.possibleTimes()).hasSize(returning == 1 ? 2 : 1);
    }
  }

  @Test
  void aLongDowntimeCountsAlthoughTheOnlyOtherClockHasStoodStill() {
    cluster = SimulatedNodes.started(3);
    cluster.nodes.forEach(Node::stop);
    cluster.pass(MONTH);
    cluster.node(2).setError(MONTH.minusMinutes(1).negated());

    cluster.nodes.subList(0, 2).forEach(Node::start);
    cluster.run(ofSeconds(2));

    assertChecksAt(ZERO, cluster.node(1));
  }

  @Test
  void aSingleNodeKnowsOfItsSleepAtOnce() {
    cluster = SimulatedNodes.started(1);

    cluster.suspend(MONTH);

    assertThat(cluster.node(1).clock.comparison()).isDone();
    assertChecksAt(ZERO, cluster.node(1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void afterASleepLoginsWaitForOneRoundWhetherOrNotItFindsAMajority(boolean isCutOff) {
    cluster = SimulatedNodes.started(3);
    Node node = cluster.node(1);
    node.isCutOff = isCutOff;

    cluster.suspend(MONTH);

    CompletableFuture<Long> atLogin =
        node.clock.comparison().thenApply(_ -> node.clock.credentialMillis());
    assertThat(atLogin).isNotDone();
    assertThat(node.clock.possibleTimes().getFirst())
        .isEqualTo(Instant.ofEpochMilli(cluster.trueMillis()));
    node.round();
    assertThat(atLogin.join()).isEqualTo(cluster.trueMillis());
    assertChecksAt(ZERO, node);
  }

  @Test
  void aJumpBackRevivesNothingDuringTheHold() {
    cluster = SimulatedNodes.started(3);

    cluster.nodes.forEach(node -> node.setError(MONTH.negated()));
    cluster.run(HOLD.dividedBy(2));

    cluster.nodes.forEach(node -> assertChecksAt(ZERO, node));
  }

  @Test
  void aJumpAheadOfMostClocksCountsOnlyWhileItLasts() {
    cluster = SimulatedNodes.started(3);

    cluster.nodes.forEach(node -> node.setError(MONTH));
    cluster.run(ofSeconds(1));
    cluster.nodes.forEach(node -> assertChecksAt(MONTH, node));

    cluster.nodes.forEach(node -> node.setError(ZERO));
    cluster.run(ofSeconds(1));
    cluster.nodes.forEach(node -> assertChecksAt(ZERO, node));
  }

  @ParameterizedTest
  @ValueSource(strings = {"P30D", "-P30D"})
  void oneWrongClockHasNoEffectAlsoOnceTheMajorityIsGone(Duration error) {
    cluster = SimulatedNodes.started(3);
    Node node = cluster.node(3);

    node.setError(error);
    assertThat(node.clock.credentialMillis())
        .as("for open connections, before the next round")
        .isEqualTo(cluster.trueMillis());
    node.round();
    assertChecksAt(ZERO, node);

    node.isCutOff = true;
    cluster.run(HOLD);
    assertChecksAt(ZERO, node);
  }

  @Test
  void aNodeThatStartsWithAWrongClockTakesTheTimeOfARunningOne() {
    cluster = SimulatedNodes.started(3);
    cluster.node(2).stop();
    cluster.node(3).stop();

    cluster.node(3).setError(MONTH);
    cluster.node(3).start();
    cluster.run(ofSeconds(2));

    assertChecksAt(ZERO, cluster.node(3));
  }

  private void assertChecksAt(Duration error, Node node) {
    long expected = cluster.trueMillis() + error.toMillis();
    assertThat(node.clock.comparison()).isDone();
    assertThat(node.clock.credentialMillis()).isCloseTo(expected, within(10L));
    assertThat(node.clock.possibleTimes().getFirst().toEpochMilli())
        .isCloseTo(expected, within(10L));
  }
}

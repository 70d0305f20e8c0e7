package dev.funes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class HeartbeatStateTest {
  private final HeartbeatState heartbeats =
      new HeartbeatState(
          GroupOptions.builder().pollIntervalMax(Duration.ofSeconds(1)).build(), 10_000);

  private void beStuck() {
    heartbeats.pollEnds();
    await().until(heartbeats::isStuck);
  }

  @Test
  void onlyAHeartbeatSentAfterAStallConfirmsTheMembership() {
    heartbeats.opened();
    heartbeats.joined();
    heartbeats.sent();
    beStuck();
    assertThat(heartbeats.pollStarts(true)).isTrue();
    heartbeats.sent();
    assertThat(heartbeats.isUnconfirmed()).isTrue();

    heartbeats.acknowledged(); // the heartbeat from before the stall
    assertThat(heartbeats.isUnconfirmed()).isTrue();
    heartbeats.acknowledged();
    assertThat(heartbeats.isUnconfirmed()).isFalse();
  }

  @Test
  void needsConfirmationAfterEachStallUntilItHasJoined() {
    heartbeats.opened();
    for (int i = 0; i < 2; i++) {
      beStuck();
      assertThat(heartbeats.pollStarts(false)).as("time %d", i).isTrue();
      assertThat(heartbeats.isUnconfirmed()).isTrue();
    }
    heartbeats.opened();
    assertThat(heartbeats.isUnconfirmed()).isTrue();
    heartbeats.joined();
    assertThat(heartbeats.isUnconfirmed()).isFalse();
    heartbeats.pollEnds();
    assertThat(heartbeats.pollStarts(true)).isFalse();
  }
}

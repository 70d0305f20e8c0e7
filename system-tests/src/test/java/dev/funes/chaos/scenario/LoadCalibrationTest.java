package dev.funes.chaos.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LoadCalibrationTest {
  @Test
  void findsTheShareThatReachesTheTarget() throws IOException {
    LoadCalibration found = LoadCalibration.find(60, share -> Math.min(100, 35 + 80 * share));

    assertThat(35 + 80 * found.share()).isBetween(55.0, 65.0);
  }

  @Test
  void raisesTheShareAgainOnceTheNodesAreWarm() throws IOException {
    AtomicInteger rounds = new AtomicInteger();

    LoadCalibration found =
        LoadCalibration.find(60, share -> rounds.incrementAndGet() < 5 ? 100 : 20 + 60 * share);

    assertThat(20 + 60 * found.share()).isBetween(55.0, 65.0);
  }

  @Test
  void givesALargeMachineTheFullLoad() throws IOException {
    assertThat(LoadCalibration.find(60, share -> 5 + 20 * share))
        .isEqualTo(new LoadCalibration(1, 25));
  }

  @Test
  void failsOnAMachineThatIsBusyAnyway() {
    assertThatThrownBy(() -> LoadCalibration.find(60, _ -> 95))
        .hasMessageContainingAll("--cpu-percent", "it is 95% with about 20% of the load");
  }
}

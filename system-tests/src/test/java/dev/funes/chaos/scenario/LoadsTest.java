package dev.funes.chaos.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.cluster.ClusterOptions;
import dev.funes.chaos.history.RunInfo.TopicPlan;
import dev.funes.chaos.knownbad.KnownBad;
import dev.funes.chaos.workload.BulkLoad;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class LoadsTest {

  static Stream<Named<Scenario>> scenarios() {
    return Stream.concat(
            Scenarios.all().values().stream(),
            Arrays.stream(KnownBad.values())
                .filter(bad -> bad != KnownBad.NO_DIRECT_FSYNC)
                .map(KnownBadScenarios::of))
        .map(scenario -> Named.of(scenario.name(), scenario));
  }

  /** Retention would delete the lost records before the final read misses them. */
  @Test
  void theBuildWithoutDirectFsyncHasBulkLoadAndNoRetention() {
    var load = KnownBadScenarios.of(KnownBad.NO_DIRECT_FSYNC).load();

    assertThat(load.bulk().isEnabled()).isTrue();
    assertThat(load.topics()).noneMatch(topic -> topic.retentionBytes() > 0);
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  void hasBulkLoadThatTakesAtMostAThirdOfTheSmallestDisk(Scenario scenario) {
    BulkLoad bulk = scenario.load().bulk();
    assertThat(bulk.isEnabled()).isTrue();

    TopicPlan topic =
        scenario.load().topics().stream()
            .filter(each -> each.name().equals(bulk.topic()))
            .findFirst()
            .orElseThrow();
    long diskMib = ClusterOptions.of(Path.of("funes")).diskMib();
    assertThat(topic.retentionBytes()).isPositive();
    assertThat(topic.segmentBytes()).isGreaterThan(bulk.batchBytesMax());
    assertThat(topic.partitions() * (topic.retentionBytes() + topic.segmentBytes()))
        .isLessThanOrEqualTo((diskMib << 20) / 3);
  }
}

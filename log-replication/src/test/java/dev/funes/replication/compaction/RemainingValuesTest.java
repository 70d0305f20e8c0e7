package dev.funes.replication.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import dev.funes.replication.apply.CompactionProgress;
import dev.funes.replication.apply.CompactionProgress.Tombstones;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemainingValuesTest {
  private static final byte[] KEY = {1};

  @TempDir Path directory;

  private SimulatedGroup group;
  private RemainingValues values;
  private int scans;
  private boolean readable = true;

  @BeforeEach
  void start() throws IOException {
    group = new SimulatedGroup(directory, 1, 1 << 20);
    values = new RemainingValues(() -> Instant.ofEpochMilli(group.nowMillis), 1 << 20);
  }

  @AfterEach
  void stop() throws Exception {
    group.close();
  }

  @Test
  void aFailedScanIsNeverUsedAndIsRepeatedAfterTenTimesItsDuration() throws IOException {
    readable = false;
    assertThatIOException().isThrownBy(() -> find(0)).withMessage("no leader");

    readable = true;
    group.nowMillis += 8_999;
    assertThatIOException().isThrownBy(() -> find(0)).withMessage("no leader");
    assertThat(scans).isEqualTo(1);

    group.nowMillis++;
    assertThat(find(0).test(KEY)).isTrue();
  }

  @Test
  void aScanServesOnlyTheTombstonesThatAPassReachedBeforeItBegan() throws IOException {
    long began = group.nowMillis;
    assertThat(find(0).test(KEY)).isTrue();
    assertThat(find(began - 1).test(KEY)).isTrue();
    assertThat(scans).isEqualTo(1);

    readable = false;
    assertThatIOException().isThrownBy(() -> find(began));
  }

  private Predicate<byte[]> find(long passMillis) throws IOException {
    LogSettings settings = group.log().settings();
    List<Tombstones> expired = List.of(new Tombstones(0, 1, passMillis));
    return values.find(
        new Topic("t", 1, 2, settings, Map.of(), true),
        new PassPlan(CompactionProgress.NONE, settings, 0, 1, List.of(), 0, false, expired),
        group,
        (_, keys, _) -> {
          scans++;
          group.nowMillis += 1_000;
          if (!readable) {
            throw new IOException("no leader");
          }
          keys.accept(KEY);
        });
  }
}

package dev.funes.broker.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.proto.v1.FsyncProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FsyncProbesTest {
  @TempDir Path directory;

  private final AtomicLong nanos = new AtomicLong();

  /** A busy disk can exceed the time limit, and the next call then waits for the same probe. */
  private static List<FsyncProbe> finished(FsyncProbes probes) {
    return await()
        .atMost(Duration.ofSeconds(60))
        .pollDelay(Duration.ZERO)
        .until(
            () -> probes.measure().join(),
            results -> !results.getFirst().getFailure().contains("did not finish"));
  }

  @Test
  void measuresEachFileSystemOnceAndLeavesNoFile() {
    List<FsyncProbe> results = finished(new FsyncProbes(List.of(directory, directory), nanos::get));

    assertThat(results).hasSize(1);
    assertThat(results.getFirst().getFailure()).isEmpty();
    assertThat(results.getFirst().getMedianMillis()).isPositive();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void resultIsReusedForTenSeconds() throws IOException {
    Path data = Files.createDirectory(directory.resolve("data"));
    FsyncProbes probes = new FsyncProbes(List.of(data), nanos::get);
    List<FsyncProbe> first = finished(probes);
    Files.delete(data);

    nanos.set(TimeUnit.SECONDS.toNanos(9));
    assertThat(finished(probes)).isEqualTo(first);
    nanos.set(TimeUnit.SECONDS.toNanos(10));
    assertThat(finished(probes).getFirst().getFailure()).isNotEmpty();
  }
}

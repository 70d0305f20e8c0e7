package dev.funes.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.RunClock;
import dev.funes.chaos.history.RunInfo;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that exits early fails the run. */
final class WorkloadClientTest {
  private static final long TIMEOUT_MILLIS = 30_000;

  @TempDir Path dir;

  private List<String> marks(boolean throwing) throws Exception {
    WorkloadSettings settings = Runs.settings("t");
    RunInfo info = Runs.info(settings, 1);
    History.begin(dir, info);
    WorkloadClient client =
        new WorkloadClient(
            new WorkloadContext(
                List.of(),
                () -> "",
                ClientAccess.PLAINTEXT,
                settings,
                info,
                dir,
                RunClock.started()),
            "one") {
          @Override
          void run() {
            if (throwing) {
              throw new IllegalStateException("it broke");
            }
          }
        };
    client.start();
    assertThat(client.await(TIMEOUT_MILLIS)).isTrue();
    return History.load(dir).all(Op.Mark.class).stream().map(Op.Mark::detail).toList();
  }

  @Test
  void byAnException() throws Exception {
    assertThat(marks(true)).singleElement().asString().contains("client one").contains("it broke");
  }

  @Test
  void byReturning() throws Exception {
    assertThat(marks(false)).singleElement().asString().contains("stopped early");
  }
}

package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class HeapLimitTest {
  @TempDir Path directory;

  @Test
  void aQueueBeyondTheHeapLimitIsRejectedUntilTheLimitIsRaised() throws Exception {
    try (FileCluster cluster =
        new FileCluster(directory, 1, "limits: {object-heap-bytes-max: 8GiB}\n")) {
      cluster.start(1);
      cluster.awaitHealthy();
      cluster.run("topic create wide -p 100");
      for (int i = 0; i < 10; i++) {
        cluster.run("queue create --topic wide wide-" + i);
      }

      restart(cluster, "8GiB", "4MiB");
      assertThat(cluster.home.run("doctor -s " + cluster.servers()).text()).contains("-Xmx");
      assertThat(cluster.home.run("queue create more -s " + cluster.servers()).err())
          .contains("the limit is 4 MiB", "object-heap-bytes-max");

      restart(cluster, "4MiB", "8GiB");
      cluster.run("queue create more");
    }
  }

  private static void restart(FileCluster cluster, String limit, String next) throws Exception {
    cluster.stop(1);
    cluster.edit(limit, next);
    cluster.start(1);
    cluster.awaitHealthy();
  }
}

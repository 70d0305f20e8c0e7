package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.server.testing.FunesCluster;
import dev.funes.testing.LiveDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Every health check reports records that a node can neither read nor repair. */
@Tag("cluster")
class UnreadableRecordsTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http");

  private final Cli cli = new Cli(CLUSTER.address(1));
  private final Probes probes = new Probes(CLUSTER, 1);

  @Test
  void aCorruptSegmentIsReportedUntilItsTopicIsDeleted() throws IOException {
    Files.write(segmentOf("corrupt"), new byte[32], StandardOpenOption.WRITE);
    assertReported();

    cli.run("topic", "delete", "corrupt", "--yes").succeeded();
    assertHealthy();
  }

  @Test
  void aSegmentThatCannotBeOpenedIsReportedUntilItCan() throws IOException {
    Path segment = segmentOf("closed");
    Path moved = Files.move(segment, segment.resolveSibling("moved"));
    Files.createSymbolicLink(segment, segment); // Unlike permissions, a loop also stops root.
    assertReported();

    Files.move(moved, segment, StandardCopyOption.ATOMIC_MOVE);
    assertHealthy();
  }

  private Path segmentOf(String topic) throws IOException {
    cli.run("topic", "create", topic, "--partitions", "1").succeeded();
    cli.runWithInput("value\n".getBytes(UTF_8), "produce", topic).succeeded();
    probes.awaitReady();
    try (Stream<Path> files =
        LiveDirectory.walk(CLUSTER.node(1).config().data().resolve("groups"))) {
      return files
          .filter(file -> file.toString().matches(".*/partitions/" + topic + "-0.*/\\d+\\.log"))
          .findFirst()
          .orElseThrow();
    }
  }

  private void assertReported() {
    CLUSTER.node(1).replica().scrubber().startNow();
    probes.awaitNotReady("records that it cannot read");
    for (Cli.Result result : new Cli.Result[] {cli.run("cluster", "status"), cli.run("doctor")}) {
      assertThat(result.exitCode()).isEqualTo(ExitCode.UNHEALTHY);
      assertThat(result.text()).contains("1 corrupt segment");
    }
  }

  private void assertHealthy() {
    probes.awaitReady();
    cli.run("cluster", "status").succeeded();
  }
}

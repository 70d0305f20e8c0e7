package dev.funes.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Creates and rotates backups in a store whose chunks become corrupt. */
@Tag("cluster")
class CorruptBackupTest {
  @TempDir Path directory;
  private FileCluster cluster;
  private Path store;
  private int httpPort;

  @BeforeEach
  void backUp() throws Exception {
    store = Files.createDirectory(directory.resolve("store"));
    cluster = new FileCluster(directory, 1, "raft-groups: 1\nobject-store: {directory: store}\n");
    httpPort = FreePorts.pick(1).getFirst();
    cluster.edit("{id: 1,", "{id: 1, http-port: " + httpPort + ",");
    cluster.start(1);
    cluster.awaitHealthy();
    cluster.run("topic create orders");
    cluster.run("produce orders --compression none first-order");
    cluster.run("backup create");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aNewBackupRepairsTheChunkThatItSharesWithAnOlderOne() throws IOException {
    corrupt("first-order");
    cluster.run("backup create --no-verify");
    assertThat(offline("backup verify latest").exitCode()).isEqualTo(ExitCode.FAILED);

    cluster.run("backup create");

    assertThat(backups()).hasSize(3).allSatisfy(id -> offline("backup verify " + id).succeeded());
    URI metrics = URI.create("http://127.0.0.1:" + httpPort + "/metrics");
    try (InputStream page = metrics.toURL().openStream()) {
      assertThat(new String(page.readAllBytes(), ISO_8859_1))
          .containsPattern("funes_backup_damaged_chunks_total\\S* 1\\.0");
    }
    cluster.home.run("backup create --no-verify --full").failedWith(ExitCode.USAGE, "--full");
  }

  @Test
  void aRotationKeepsTheLastIntactBackupUntilANewOneIsIntact() throws IOException {
    cluster.run("produce orders --compression none second-order");
    cluster.run("backup create");
    corrupt("second-order");
    List<String> before = backups();

    for (String option : List.of("--dry-run", "--yes")) {
      offline("backup delete --keep 1 " + option)
          .failedWith(ExitCode.FAILED, "nothing was deleted");
    }
    assertThat(backups()).isEqualTo(before);

    cluster.run("backup create");
    offline("backup delete --keep 1 --yes").succeeded();
    assertThat(backups()).hasSize(1).doesNotContainAnyElementsOf(before);
    offline("backup verify latest").succeeded();
  }

  private List<String> backups() {
    return offline("backup list").succeeded().lines().stream()
        .skip(1)
        .map(line -> line.split(" ", -1)[0])
        .toList();
  }

  /** Changes the one chunk that has the text, and keeps its size. */
  private void corrupt(String text) throws IOException {
    int changed = 0;
    try (Stream<Path> files = Files.walk(store.resolve("backups/chunks"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String content = Files.readString(file, ISO_8859_1);
        if (content.contains(text)) {
          Files.writeString(file, content.replace(text, "x".repeat(text.length())), ISO_8859_1);
          changed++;
        }
      }
    }
    assertThat(changed).isEqualTo(1);
  }

  private Cli.Result offline(String command) {
    return cluster.home.run(command + " --config %s", cluster.config);
  }
}

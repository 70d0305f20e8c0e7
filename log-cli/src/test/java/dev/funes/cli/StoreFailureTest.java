package dev.funes.cli;

import static dev.funes.cli.TieredTopic.PATIENCE;
import static dev.funes.cli.TieredTopic.numbers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.io.Directories;
import dev.funes.log.PartitionLog;
import dev.funes.replication.node.Replica;
import dev.funes.server.testing.FunesCluster;
import dev.funes.store.StoreSettings;
import dev.funes.store.StoredFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One node whose object store disappears, or loses objects. */
@Tag("slow")
class StoreFailureTest {
  private static final Path ROOT = Path.of("target", "store-" + UUID.randomUUID()).toAbsolutePath();
  private static final Path STORE = ROOT.resolve("store");

  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1).withObjectStore(new StoreSettings.Directory(STORE));

  private final Cli cli = new Cli(CLUSTER.addresses());

  @BeforeEach
  void createStore() throws IOException {
    Files.createDirectories(STORE);
  }

  @AfterEach
  void deleteTopic() {
    cli.run("topic", "delete", "trail", "--yes").succeeded();
  }

  @AfterAll
  static void deleteStore() throws IOException {
    CLUSTER.stop(1);
    Directories.deleteTree(ROOT);
  }

  @Test
  void uploadedSegmentsStayOnTheNodeWhileTheStoreIsGone() throws IOException {
    TieredTopic topic = uploaded();
    var tiers = CLUSTER.node(1).replica().tieredStorage();
    long failures = tiers.status().uploadFailures();
    removeStore();

    endLocalRetention();
    await()
        .atMost(PATIENCE)
        .until(
            () -> tiers.status().uploadFailures() >= failures + 3 || log().localStartOffset() > 0);
    assertThat(log().localStartOffset()).isZero();

    createStore();
    topic.awaitOffloaded(60);
    assertThat(topic.keys("consume", "trail", "-o", "start", "-e")).isEqualTo(numbers(0, 160));
  }

  @Test
  void anIdleNodeReportsAFailingStoreAndThenUploadsWhatItLost() throws IOException {
    uploaded();
    removeStore();
    awaitReported("cannot use the object store");

    createStore();
    await().atMost(PATIENCE).until(() -> Files.exists(firstObject()));
    awaitHealthy();
  }

  @Test
  void lostRecordsAreReportedWithoutAReaderUntilTheyAreTrimmed() throws IOException {
    long end = offloaded();
    removeStore();
    createStore();
    awaitReported("partition 0, offsets 0 to " + (end - 1));

    cli.run("topic", "trim", "trail", "--to", Long.toString(end), "--yes").succeeded();
    awaitHealthy();
  }

  @Test
  void damageThatAReaderFindsIsReportedUntilItIsRepaired() throws IOException {
    offloaded();
    byte[] intact = Files.readAllBytes(firstObject());
    Files.write(firstObject(), new byte[intact.length]);
    await()
        .atMost(PATIENCE)
        .until(() ->
            cli.run("consume", "trail", "-o", "start", "-e", "--timeout", "1s")
                .err()
                .contains("is damaged"));
    awaitReported("is damaged");

    Files.write(firstObject(), intact);
    awaitHealthy();
  }

  private void awaitReported(String text) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () -> assertThat(cli.run("cluster", "status").text()).contains("NOT HEALTHY", text));
    assertThat(cli.run("explain", "topic", "trail", "-f", "json").text()).contains(text);
    assertThat(cli.run("doctor", "-f", "json").text()).contains(text);
  }

  private void awaitHealthy() {
    cli.run("cluster", "status", "--wait-healthy", "--timeout", "60s").succeeded();
  }

  private static Path firstObject() {
    return STORE.resolve(log().tier().key(log().tier().segmentOf(0)) + StoredFile.DATA);
  }

  /** Returns the local start offset. */
  private long offloaded() {
    TieredTopic topic = uploaded();
    long end = log().tier().endOffset();
    endLocalRetention();
    topic.awaitOffloaded(end - 1);
    return end;
  }

  /** Returns a topic whose closed segments are both on the node and in the store. */
  private TieredTopic uploaded() {
    cli.run("topic", "create", "trail", "--segment-bytes", "1MiB", "--local-retention", "1h")
        .succeeded();
    TieredTopic topic = new TieredTopic(CLUSTER.addresses(), "trail").produce(0, 160);
    await()
        .atMost(PATIENCE)
        .until(() -> log().tier().endOffset() == log().segments().getLast().baseOffset());
    return topic;
  }

  private void endLocalRetention() {
    cli.run("topic", "alter", "trail", "--local-retention", "0s").succeeded();
  }

  private static Path removeStore() throws IOException {
    return Files.move(STORE, ROOT.resolve(UUID.randomUUID().toString()));
  }

  private static PartitionLog log() {
    Replica replica = CLUSTER.node(1).replica();
    return replica.log(replica.view().topic("trail").partition(0));
  }
}

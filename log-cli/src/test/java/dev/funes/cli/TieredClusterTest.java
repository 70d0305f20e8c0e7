package dev.funes.cli;

import static dev.funes.cli.TieredTopic.PATIENCE;
import static dev.funes.cli.TieredTopic.numbers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.funes.client.Admin;
import dev.funes.server.FunesNode;
import dev.funes.server.NodeConfig;
import dev.funes.store.ObjectInfo;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreSettings;
import dev.funes.store.testing.SeaweedFs;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes and SeaweedFS, through a change of leader, a restart, an outage and deletions. */
@Tag("slow")
class TieredClusterTest {
  @TempDir Path directory;

  private final Map<Integer, FunesNode> nodes = new ConcurrentHashMap<>();
  private final List<String> fatal = new CopyOnWriteArrayList<>();

  @Test
  void recordsSurviveFailuresAndDeletedOnesLeaveTheStore() throws Exception {
    assumeTrue(SeaweedFs.isExpected(), "weed is not on the PATH");
    SeaweedFs weed = SeaweedFs.start(directory.resolve("weed"));
    try (weed;
        ObjectStore store = settings(weed).open()) {
      String servers = writeConfig(settings(weed));
      Cli cli = new Cli(servers);
      inParallel(this::start);
      cli.run("cluster", "status", "--wait-healthy", "--timeout", "120s").succeeded();
      TieredTopic topic = new TieredTopic(servers, "events").create().produce(0, 160);
      TieredTopic unread = new TieredTopic(servers, "unread").create().produce(0, 160);
      TieredTopic deleted = new TieredTopic(servers, "deleted").create().produce(0, 80);
      topic.awaitOffloaded(60);
      unread.awaitOffloaded(60);
      deleted.awaitOffloaded(0);

      int leader;
      try (Admin admin = Admin.open(topic.config())) {
        leader =
            await()
                .atMost(PATIENCE)
                .until(
                    () -> admin.describeTopic("events").partitions().getFirst().leader(),
                    Objects::nonNull)
                .nodeId();
      }
      nodes.remove(leader).close();
      topic.produce(160, 320).awaitOffloaded(220);
      start(leader);
      TieredTopic restarted = new TieredTopic(servers.split(",", -1)[leader - 1], "events");
      restarted.awaitOffloaded(220);
      assertThat(restarted.keys("consume", "events", "-o", "start", "-e"))
          .isEqualTo(numbers(0, 320));

      cli.run("topic", "trim", "events", "--to", "130", "--yes").succeeded();
      cli.run("topic", "delete", "deleted", "--yes").succeeded();
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(store.list("tier/"))
                  .extracting(ObjectInfo::key)
                  .noneMatch(
                      key -> key.contains("/3-0/") || key.contains("/1-0/" + "0".repeat(20))));
      assertThat(topic.keys("replay", "events")).isEqualTo(numbers(130, 320));

      kill(weed);
      unread.produce(160, 320);
      assertThat(unread.keys("consume", "unread", "-o", "160", "-e")).isEqualTo(numbers(160, 320));
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> {
            Cli.Result result =
                cli.run("consume", "unread", "-o", "start", "-e", "--timeout", "2s");
            assertThat(result.exitCode()).isNotZero();
            assertThat(result.err()).contains("only in the object store, which cannot be read");
          });
      assertThat(fatal).isEmpty();
    } finally {
      inParallel(id -> Optional.ofNullable(nodes.remove(id)).ifPresent(FunesNode::close));
    }
  }

  private static void kill(SeaweedFs weed) {
    weed.close();
  }

  private static StoreSettings.S3 settings(SeaweedFs weed) {
    return new StoreSettings.S3(
        SeaweedFs.BUCKET,
        "",
        weed.endpoint(),
        StoreSettings.S3.REGION_DEFAULT,
        true,
        weed.accessKeyIdFile(),
        weed.secretAccessKeyFile(),
        StoreSettings.S3.TIMEOUT_MILLIS_DEFAULT);
  }

  private String writeConfig(StoreSettings.S3 store) throws IOException {
    List<Integer> ports = FreePorts.pick(6);
    StringBuilder yaml =
        new StringBuilder(
            """
            cluster: tiers
            raft-groups: 3
            data: %s/node-{id}
            tier-cache-bytes: 32MiB
            tier-delete-delay-millis: 200
            object-store:
              url: s3://%s
              endpoint: %s
              access-key-id-file: %s
              secret-access-key-file: %s
            nodes:
            """
                .formatted(
                    directory,
                    store.bucket(),
                    store.endpoint(),
                    store.accessKeyIdFile(),
                    store.secretAccessKeyFile()));
    for (int i = 0; i < 3; i++) {
      yaml.append(
          "  - {id: %d, host: 127.0.0.1, port: %d, raft-port: %d}\n"
              .formatted(i + 1, ports.get(i), ports.get(i + 3)));
    }
    Files.writeString(directory.resolve("cluster.yaml"), yaml);
    return String.join(",", ports.subList(0, 3).stream().map(port -> "127.0.0.1:" + port).toList());
  }

  private void start(int id) {
    nodes.put(
        id,
        FunesNode.start(
            NodeConfig.load(directory.resolve("cluster.yaml"), id), (why, _) -> fatal.add(why)));
  }

  private static void inParallel(IntConsumer action) {
    IntStream.rangeClosed(1, 3)
        .mapToObj(id ->
            CompletableFuture.runAsync(() -> action.accept(id), task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }
}

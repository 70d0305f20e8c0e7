package dev.funes.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores the topics in the backups of released builds into a new cluster. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class EarlierTopicRestoreTest {
  private static final String SERVER = "server --config cluster.yaml --node 1";
  private static final String WAIT = "cluster status --wait-healthy --timeout 2m";

  @TempDir Path directory;

  @Test
  void everyQueueOfLevel18DeliversWhatTheReleasedBuildDelivered() throws Exception {
    try (Distribution funes = new Distribution(directory)) {
      InProcessCli cli = startEmptyNode(funes, 18);
      List<JsonNode> before =
          ScriptedNode.parse(Files.readAllLines(directory.resolve("figures.jsonl")));
      for (String topic :
          before.stream().map(each -> each.path("topic").asText()).distinct().toList()) {
        restore(cli, topic);
      }

      Map<String, JsonNode> after =
          ScriptedNode.parse(cli.run("queue list -f json")).stream()
              .collect(Collectors.toMap(each -> each.path("name").asText(), each -> each));
      for (JsonNode queue : before) {
        JsonNode restored = after.get(queue.path("name").asText());
        assertThat(RecordedJson.differences(definition(restored), definition(queue), ""))
            .as("%s", restored)
            .isEmpty();
      }
      for (String id : List.of("purged", "acknowledged", "cancelled", "unread-3")) {
        cli.run("produce first-deduplicating --idempotency-key " + id + " resent");
      }
      for (JsonNode queue : RecordedQueues.read(directory, "first")) {
        RecordedQueues.assertDrainsAsRecorded(cli, queue);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 9, 12, 14, 17})
  void aQueueAndAGroupOfAnEarlierReleaseContinue(int level) throws Exception {
    try (Distribution funes = new Distribution(directory)) {
      InProcessCli cli = startEmptyNode(funes, level);

      for (String topic : List.of("first", "first-retry", "trail-first")) {
        restore(cli, topic);
      }

      assertThat(cli.run("consume trail-first --group readers-first -n 1"))
          .map(Integer::parseInt)
          .containsExactly(6);
      cli.run("queue consume first-retry -n 1 --exec false --reject-on 1");
      assertThat(cli.run("queue consume first -n 1")).containsExactly("waiting");
    }
  }

  /** The node gets the fixture's stored time, whose hold keeps anything from expiring. */
  private InProcessCli startEmptyNode(Distribution funes, int level) throws Exception {
    Baselines.unpack(Baselines.DIRECTORY.resolve("data-level-" + level + ".tar.gz"), directory);
    Path clock =
        Files.move(directory.resolve("node-1"), directory.resolve("source")).resolve("raft/clock");
    // StoredDataTest may be running on the fixture's ports.
    List<Integer> ports = FreePorts.pick(2);
    String own = "{id: 1, host: 127.0.0.1, port: %d, raft-port: %d}".formatted(ports.toArray());
    Path config = directory.resolve("cluster.yaml");
    Files.writeString(config, Files.readString(config).replaceFirst("\\{id: 1,.*}", own));
    var cli = new InProcessCli(funes, "127.0.0.1:" + ports.getFirst());
    Process node = funes.start(SERVER);
    cli.run(WAIT);
    if (level >= 18) {
      node.destroy();
      node.waitFor();
      Files.copy(
          clock, directory.resolve("node-1/raft/clock"), StandardCopyOption.REPLACE_EXISTING);
      funes.start(SERVER);
      cli.run(WAIT);
    }
    return cli;
  }

  /** The fixtures get older than any retention. */
  private void restore(InProcessCli cli, String topic) throws Exception {
    cli.run(
        "topic restore %s --backup latest --store %s --allow-data-loss"
            .formatted(topic, directory.resolve("store")));
  }

  /**
   * Leaves out the id, and the figures that the end of leases and transactions changes. A full
   * queue, for example, makes dead letters then.
   */
  private static JsonNode definition(JsonNode queue) {
    ObjectNode copy = queue.deepCopy();
    ((ObjectNode) copy.path("attributes")).remove("sqs.OriginalQueueId");
    if (!copy.path("keepAtDeliveryLimit").asBoolean()) {
      copy.remove("keepAtDeliveryLimit"); // A queue without a delivery limit gains it.
    }
    return copy.without(
        List.of(
            "id",
            "ready",
            "leased",
            "dead",
            "deadTotal",
            "readyBytes",
            "retainedBytes",
            "oldestAgeMillis",
            "behindTransaction",
            "consumerCount"));
  }
}

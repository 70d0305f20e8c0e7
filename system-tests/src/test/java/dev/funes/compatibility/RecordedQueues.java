package dev.funes.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/**
 * Compares queues with what a release delivered from the same state. The file {@code drained.jsonl}
 * of a fixture from {@code write-queue-data} has a line for each queue but the streams:
 *
 * <ul>
 *   <li>{@code name} and {@code topic};
 *   <li>{@code deliveries}, in the order in which a consumer with this {@code prefetch} got them.
 *       That order is repeatable among messages with the same value in the field {@code
 *       orderWithin};
 *   <li>{@code delayed} and {@code deadLetters}, the messages that remained.
 * </ul>
 *
 * A message has {@code partition}, {@code key}, {@code value} and {@code deliveryCount}, and a dead
 * letter also {@code reason}.
 */
final class RecordedQueues {
  private RecordedQueues() {}

  /** Returns the lines of the queues whose names have this prefix. */
  static List<JsonNode> read(Path fixture, String prefix) throws IOException {
    List<JsonNode> queues =
        ScriptedNode.parse(Files.readAllLines(fixture.resolve("drained.jsonl"))).stream()
            .filter(queue -> queue.path("name").asText().startsWith(prefix))
            .toList();
    assertThat(queues).as("recorded queues").isNotEmpty();
    return queues;
  }

  /** Consumes the queue, which must have no leases and no open transaction. */
  static void assertDrainsAsRecorded(InProcessCli cli, JsonNode queue) throws Exception {
    String name = queue.path("name").asText();
    assertPrints(
        cli, "consume " + name + " -e --prefetch " + queue.path("prefetch"), queue, "deliveries");
    assertPrints(cli, "peek " + name, queue, "delayed");
    assertPrints(cli, "dead-letters " + name, queue, "deadLetters");
  }

  private static void assertPrints(InProcessCli cli, String command, JsonNode queue, String field)
      throws Exception {
    Comparator<JsonNode> order =
        Comparator.comparing(message -> message.path(queue.path("orderWithin").asText()).asText());
    List<JsonNode> printed = ScriptedNode.parse(cli.run("queue " + command + " -f json"));
    assertThat(printed.stream().map(RecordedQueues::message).sorted(order).toList())
        .as("%s of %s", field, queue.path("name"))
        .isEqualTo(queue.required(field).valueStream().sorted(order).toList());
  }

  private static JsonNode message(JsonNode printed) {
    ObjectNode state = ((ObjectNode) printed.required("queue")).retain("deliveryCount", "reason");
    return ((ObjectNode) printed).retain("partition", "key", "value").setAll(state);
  }
}

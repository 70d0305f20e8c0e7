import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

// The last step of write-queue-data: drains every queue, and prints the lines of drained.jsonl.

void main() throws Exception {
  for (String id : List.of("first-writer", "first-worker", "second-writer", "second-worker")) {
    Cli.run("produce first-ids --transactional-id " + id);
  }
  while (Cli.json("queue list").stream().anyMatch(this::waits)) {
    Thread.sleep(500);
  }
  for (JsonNode queue : Cli.json("queue list")) {
    if (!queue.path("stream").asBoolean()) {
      IO.println(drain(queue));
    }
  }
  System.exit(0);
}

boolean waits(JsonNode queue) {
  return queue.path("leased").asLong() > 0 || queue.path("behindTransaction").asLong() > 0;
}

JsonNode drain(JsonNode queue) throws Exception {
  String name = queue.path("name").asText();
  // The turns of keys depend on the moment at which each lease has ended.
  boolean hasTurns = queue.path("orderedByKey").asBoolean() || queue.path("fair").asBoolean();
  int prefetch = name.contains("backlog") ? 256 : 1;
  ObjectNode line = ((ObjectNode) queue).retain("name", "topic");
  line.put("orderWithin", hasTurns ? "key" : "partition").put("prefetch", prefetch);
  line.set("deliveries", messages("queue consume " + name + " -e --prefetch " + prefetch));
  line.set("delayed", messages("queue peek " + name));
  line.set("deadLetters", messages("queue dead-letters " + name));
  return line;
}

ArrayNode messages(String command) throws Exception {
  ArrayNode messages = Cli.JSON.createArrayNode();
  for (JsonNode printed : Cli.json(command)) {
    ObjectNode message = ((ObjectNode) printed).deepCopy().retain("partition", "key", "value");
    message.setAll(((ObjectNode) printed.required("queue")).retain("deliveryCount", "reason"));
    messages.add(message);
  }
  return messages;
}

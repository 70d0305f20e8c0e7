package dev.funes.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Records the behavior baseline of a release. The archive has the input files, the data and the
 * backup that {@code setup.txt} leaves, and the steps of both scripts with their results, so later
 * changes of the scripts do not affect it.
 */
final class BehaviorRecorder {
  /** The feature level of the previous release. */
  static final int LEVEL = 18;

  static final Path ARCHIVE = Baselines.DIRECTORY.resolve("behavior-level-" + LEVEL + ".tar.gz");
  static final String SETUP_RESULTS = "setup.jsonl";
  static final String USE_RESULTS = "use.jsonl";

  private static final Path SCRIPTS = Baselines.DIRECTORY.resolve("behavior");

  private BehaviorRecorder() {}

  static void record(Path launcher, Path directory) throws Exception {
    Path setup = Files.createDirectories(directory.resolve("setup"));
    Files.createDirectory(setup.resolve("store"));
    List<String> kept = new ArrayList<>(List.of("node-1", "store", "exported.yaml", SETUP_RESULTS));
    try (Stream<Path> files = Files.list(SCRIPTS)) {
      for (Path file : files.filter(each -> !each.toString().endsWith(".txt")).toList()) {
        Files.copy(file, setup.resolve(file.getFileName()));
        kept.add(file.getFileName().toString());
      }
    }
    Files.write(
        setup.resolve(SETUP_RESULTS), results(new ScriptedNode(launcher, setup), "setup.txt"));

    Path use = Files.createDirectory(directory.resolve("use"));
    Path copy = directory.resolve("setup.tar.gz");
    Baselines.pack(copy, setup, kept);
    Baselines.unpack(copy, use);
    Files.write(setup.resolve(USE_RESULTS), results(new ScriptedNode(launcher, use), "use.txt"));
    kept.add(USE_RESULTS);
    Baselines.pack(ARCHIVE, setup, kept);
  }

  private static List<String> results(ScriptedNode node, String script)
      throws IOException, InterruptedException {
    List<String> steps = new ArrayList<>();
    ScriptStep.read(SCRIPTS.resolve(script)).forEach(step -> steps.add(step.line()));
    steps.add("funes cluster status -f json");
    List<JsonNode> results = node.run(steps);
    assertThat(results.removeLast().at("/output/0/featureLevel").asInt())
        .as("the feature level of %s", node.launcher())
        .isEqualTo(LEVEL);
    assertThat(results)
        .filteredOn(result -> !ScriptStep.parse(result.path("step").asText()).mayFail())
        .filteredOn(result -> !ScriptedNode.succeeded(result))
        .as("failed steps")
        .isEmpty();
    results.forEach(BehaviorRecorder::maskVaryingFields);
    return results.stream().map(JsonNode::toString).toList();
  }

  private static void maskVaryingFields(JsonNode node) {
    if (node instanceof ObjectNode object) {
      for (var field : object.properties()) {
        if (varies(object, field.getKey())) {
          field.setValue(object.textNode(RecordedJson.VARIES));
        }
      }
    }
    node.forEach(BehaviorRecorder::maskVaryingFields);
  }

  /**
   * True for times, opaque tokens, the ids of producers, topics and queues, and text for people.
   */
  private static boolean varies(JsonNode object, String field) {
    return switch (field) {
      case "cursor", "receipt", "leaseId", "producerId", "stderr", "notes", "detail", "message" ->
          true;
      case "id" -> object.has("name");
      case "reason" -> object.has("error");
      default -> isNow(object.path(field));
    };
  }

  private static boolean isNow(JsonNode value) {
    return Math.abs(value.asLong() - System.currentTimeMillis()) < Duration.ofDays(1).toMillis();
  }
}

package dev.funes.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * After the migration, stored filters select the same records, and stored subjects and schemas
 * decode them in the same way, as in the release that stored them. The fixtures are from before and
 * after the change of those semantics, and have the results that their releases gave.
 */
@Tag("slow")
class StoredSemanticsTest {
  /** Matches the steps that use a topic or queue whose results depend on the semantics. */
  private static final Pattern AFFECTED =
      Pattern.compile(
          "(produce |consume |topics/)(blobs|greetings|orders|eu|us|seventh|events|names)\\b");

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {9, 12})
  void theMigrationChangesNoResult(int level) throws Exception {
    unpack(level);

    assertResultsAreAsRecorded();
  }

  @Test
  void aRestoredBackupGivesTheSameResults() throws Exception {
    unpack(9);
    Files.move(directory.resolve("node-1"), directory.resolve("unused"));
    Path config = directory.resolve("cluster.yaml");
    Files.writeString(
        config, Files.readString(config).replace("raft-groups: 1\n", "security: off\n"));
    try (Distribution funes = new Distribution(directory)) {
      funes.run("restore latest --config cluster.yaml --node 1 --offset-gap 0 --allow-data-loss");
    }

    assertResultsAreAsRecorded();
  }

  private void unpack(int level) throws Exception {
    Baselines.unpack(
        Baselines.DIRECTORY.resolve("data-schemas-level-" + level + ".tar.gz"), directory);
  }

  private void assertResultsAreAsRecorded() throws Exception {
    List<JsonNode> recorded =
        ScriptedNode.parse(Files.readAllLines(directory.resolve("use.jsonl"))).stream()
            .filter(result -> AFFECTED.matcher(result.path("step").asText()).find())
            .toList();
    // Some recorded steps start with the feature level that they needed. The topic "orders" has
    // values without a schema's encoding, which --decode passes on only with --lenient.
    List<String> steps =
        recorded.stream()
            .map(result -> result.path("step").asText().replaceFirst("^\\d+: ", ""))
            .map(step -> step.replaceFirst("consume orders .*--decode", "$0 --lenient"))
            .toList();
    assertThat(steps).contains("funes queue consume eu -e -f json");

    List<JsonNode> results = new ScriptedNode(Distribution.launcher(), directory).run(steps);

    for (int i = 0; i < steps.size(); i++) {
      JsonNode expected = ((ObjectNode) recorded.get(i)).without("step");
      assertThat(RecordedJson.differences(results.get(i), expected, steps.get(i))).isEmpty();
    }
  }
}

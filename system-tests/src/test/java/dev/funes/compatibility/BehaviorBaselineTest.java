package dev.funes.compatibility;

import static dev.funes.compatibility.BehaviorRecorder.SETUP_RESULTS;
import static dev.funes.compatibility.BehaviorRecorder.USE_RESULTS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * On the data of a release, commands and HTTP requests give the exit codes, statuses, JSON fields
 * and stored bytes that they gave with that release.
 */
@Tag("slow")
class BehaviorBaselineTest {
  /** The feature levels of the recorded releases. */
  static final List<Integer> LEVELS = List.of(9, 12, 14, 17, 18);

  private static final String UPGRADE = "funes cluster upgrade --yes";

  @TempDir Path directory;

  @BeforeAll
  static void recordTheGivenReleases(@TempDir Path work) throws Exception {
    for (int level : LEVELS) {
      String release = System.getProperty("funes.baselines.release." + level);
      if (release != null) {
        Path launcher = Path.of(release, "bin/funes").toRealPath();
        BehaviorRecorder.record(launcher, level, work.resolve("level-" + level));
      }
    }
  }

  @ParameterizedTest
  @FieldSource("LEVELS")
  void installingTheBuildChangesNoResult(int level) throws Exception {
    Baselines.unpack(BehaviorRecorder.archive(level), directory);

    assertRepeats(List.of(), USE_RESULTS);
  }

  @ParameterizedTest
  @FieldSource("LEVELS")
  void raisingTheFeatureLevelChangesNoResult(int level) throws Exception {
    Baselines.unpack(BehaviorRecorder.archive(level), directory);

    assertRepeats(List.of(UPGRADE), USE_RESULTS);
  }

  @Test
  void restoringABackupOfTheFirstReleaseChangesNoResult() throws Exception {
    unpackWithoutNode(LEVELS.getFirst());
    Path config = directory.resolve("cluster.yaml");
    Files.writeString(
        config, Files.readString(config).replace("raft-groups: 1\n", "security: off\n"));
    try (Distribution funes = new Distribution(directory)) {
      funes.run("restore latest --config cluster.yaml --node 1 --offset-gap 0 --allow-data-loss");
    }

    assertRepeats(List.of(UPGRADE), USE_RESULTS);
  }

  @Test
  void aNewClusterGivesTheResultsOfTheLatestRelease() throws Exception {
    unpackWithoutNode(LEVELS.getLast());

    assertRepeats(List.of(), SETUP_RESULTS, USE_RESULTS);
  }

  private void unpackWithoutNode(int level) throws Exception {
    Baselines.unpack(BehaviorRecorder.archive(level), directory);
    Files.move(directory.resolve("node-1"), directory.resolve("unused"));
  }

  private void assertRepeats(List<String> preparation, String... resultFiles) throws Exception {
    List<JsonNode> recorded = new ArrayList<>();
    for (String file : resultFiles) {
      recorded.addAll(ScriptedNode.parse(Files.readAllLines(directory.resolve(file))));
    }
    assertThat(recorded).isNotEmpty();
    List<String> steps = new ArrayList<>(preparation);
    recorded.forEach(result -> steps.add(result.path("step").asText()));

    List<JsonNode> results = new ScriptedNode(Distribution.launcher(), directory).run(steps);

    preparation.forEach(_ -> ScriptedNode.assertSucceeded(results.removeFirst()));
    StringBuilder report = new StringBuilder();
    for (JsonNode expected : recorded) {
      JsonNode actual = results.removeFirst();
      List<String> differences = RecordedJson.differences(actual, expected, "  ");
      if (!differences.isEmpty()) {
        report.append(actual.path("step").asText()).append('\n');
        differences.forEach(line -> report.append(line).append('\n'));
        report.append(actual.path("stderr").asText().indent(2));
      }
    }
    assertThat(report).withFailMessage("results have changed:%n%s", report).isEmpty();
  }
}

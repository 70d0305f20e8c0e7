package dev.funes.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.ci.CompiledTests;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Keeps the default build short: of its tests, only {@code SmokeTest} starts nodes or processes.
 */
class TestTiersTest {
  private static final Set<String> OUTSIDE_DEFAULT_BUILD = Set.of("cluster", "slow", "ecosystem");
  private static final String SMOKE_TEST = "dev/funes/smoke/SmokeTest#";
  private static final Set<String> STARTS =
      Set.of(
          "dev/funes/raft/node/RaftNode.start",
          "dev/funes/replication/node/Replica.start",
          "dev/funes/server/EmbeddedNodes.start",
          "dev/funes/server/FunesNode.start",
          "dev/funes/server/dev/DevCluster.start",
          "dev/funes/server/testing/FunesCluster.ofNodes",
          "dev/funes/store/testing/SeaweedFs.start",
          "dev/funes/testkit/FunesServer.create",
          "java/lang/ProcessBuilder.start");

  @Test
  void everyOtherTestThatStartsNodesOrProcessesIsTagged() throws IOException {
    List<String> modules = new ArrayList<>(ShippedClasses.shippedModules());
    modules.addAll(List.of("testkit", "system-tests"));
    List<String> untagged = new ArrayList<>();
    for (String module : modules) {
      new CompiledTests(Path.of("..", module, "target/test-classes"))
          .tests().stream()
              .filter(test -> Collections.disjoint(test.tags(), OUTSIDE_DEFAULT_BUILD))
              .filter(test -> !Collections.disjoint(test.calls(), STARTS))
              .forEach(test -> untagged.add(test.name()));
    }

    assertThat(untagged).anyMatch(name -> name.startsWith(SMOKE_TEST));
    assertThat(untagged)
        .filteredOn(name -> !name.startsWith(SMOKE_TEST))
        .as("tests that need @Tag(\"cluster\")")
        .isEmpty();
  }
}

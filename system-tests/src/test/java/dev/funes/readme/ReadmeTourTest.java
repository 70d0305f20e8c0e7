package dev.funes.readme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The tour and the README's example run as written and have the effects that they describe. */
class ReadmeTourTest {
  private static final Path REPOSITORY = Path.of("..");
  private static final Path README = REPOSITORY.resolve("README.md");
  private static final Path TOUR = REPOSITORY.resolve("docs/guide/tour.md");

  /**
   * {@code funes dev} uses three ports from {@code --port} on, and three more ten above them. The
   * Kafka and HTTP ports go in between.
   */
  private static final int DEV_PORT_RANGE = 13;

  /** The tour test has no terminal, so it cannot see that a command is a dry run in one. */
  @Test
  void commandsThatMoveOffsetsAreNotDryRunsInATerminal() throws IOException {
    assertThat(TourStep.readAll(TOUR))
        .flatMap(TourStep::commands)
        .filteredOn(line -> line.matches(".*(offsets (reset|undo|import|copy)|replay .*--group).*"))
        .isNotEmpty()
        .allMatch(line -> line.contains(" --yes"));
  }

  /** The checkout, or the installations in {@code -Dfunes.tour.homes=DIR:DIR}. */
  static String[] homes() {
    return System.getProperty("funes.tour.homes", REPOSITORY.toString()).split(":", -1);
  }

  @ParameterizedTest
  @MethodSource("homes")
  @Tag("slow")
  void theTourDoesWhatItSays(Path home, @TempDir Path directory) throws Exception {
    int port = freeDevPort();
    Map<String, String> environment =
        Map.of(
            "FUNES_SERVER",
            "127.0.0.1:" + port,
            "FIRST_DIRECTORY",
            home.toRealPath().toString(),
            "TMPDIR",
            directory.toString(),
            "no_proxy",
            "localhost");
    try (ShellSession shell = new ShellSession(home, directory, environment)) {
      Tour tour = new Tour(shell, new ArrayDeque<>(TourStep.readAll(TOUR)), port);

      tour.startCluster();
      tour.keysSelectPartitions();
      List<Long> ends = tour.aGroupReadsEachOrderOnce();
      tour.aResetIsUndone(ends);
      tour.replayFiltersAndCopies();
      tour.runNext("funes sql");
      tour.runningMembersShareAReplay();
      tour.runNext("funes queue");
      tour.runNext("funes request");
      tour.runNext("curl");

      assertThat(tour.steps()).as("steps that were not run").isEmpty();

      Prerequisite.require(home, "command -v kcat", "apt-get install kcat");
      shell.run("cd \"$FIRST_DIRECTORY\"");
      tour.steps().add(TourStep.readOpeningExample(README));
      assertThat(tour.runNext("kcat").shownOutput()).isNotEmpty();
    }
  }

  private static int freeDevPort() throws IOException {
    while (true) {
      List<Integer> ports = FreePorts.pick(DEV_PORT_RANGE);
      if (ports.getLast() - ports.getFirst() == DEV_PORT_RANGE - 1) {
        return ports.getFirst();
      }
    }
  }

  private static List<String> orders(int firstTotal, int lastTotal) {
    return IntStream.rangeClosed(firstTotal, lastTotal)
        .mapToObj(total -> "{\"total\":" + total + "}")
        .toList();
  }

  private record Tour(ShellSession shell, Deque<TourStep> steps, int port) {
    int kafkaPort() {
      return port + 3;
    }

    int httpPort() {
      return port + 6;
    }

    /** Not run as written: the ports must be free. */
    void startCluster() throws Exception {
      List<String> commands = steps.remove().commands();
      assertThat(commands).containsExactly("bin/funes dev");
      shell.run(
          commands.getLast()
              + " --port "
              + port
              + " --kafka-port "
              + kafkaPort()
              + " --http-port "
              + httpPort()
              + " --amqp-port 0 --aws-port 0 --mqtt-port 0 --stomp-port 0"
              + " --data \"$TMPDIR/data\" &");
      runNext("export PATH");
      shell.run("funes cluster status --wait-healthy --timeout 2m");
    }

    void keysSelectPartitions() throws Exception {
      runNext("funes produce visits");

      List<JsonNode> visits = shell.json("funes consume visits -e");
      assertThat(visits.stream().map(visit -> visit.required("key")).distinct()).hasSize(2);
      assertThat(visits.stream().map(visit -> visit.required("partition")).distinct()).hasSize(2);
    }

    /** Returns the end offsets of the partitions. */
    List<Long> aGroupReadsEachOrderOnce() throws Exception {
      runNext("-g shipping -e");

      List<Long> ends = shipping("endOffset");
      assertThat(ends).hasSize(4).allSatisfy(end -> assertThat(end).isBetween(200L, 300L));
      assertThat(shipping("offset")).isEqualTo(ends);
      return ends;
    }

    void aResetIsUndone(List<Long> ends) throws Exception {
      runNext("offsets reset");
      assertThat(shipping("offset")).containsExactly(0L, 0L, ends.get(2), ends.get(3));

      runNext("offsets undo");
      assertThat(shipping("offset")).isEqualTo(ends);
      assertThat(shell.json("funes offsets history shipping --resets"))
          .map(entry -> entry.required("cause").asText())
          .containsExactly("undo", "reset");
    }

    void replayFiltersAndCopies() throws Exception {
      runNext("--filter");

      TourStep copy = runNext("--into large-orders");
      assertThat(shell.run("funes consume large-orders -e"))
          .containsExactlyInAnyOrderElementsOf(orders(901, 1000));

      shell.run(copy.commands().getLast());
      assertThat(shell.run("funes consume large-orders -e")).hasSize(100);
    }

    void runningMembersShareAReplay() throws Exception {
      runNext("first.txt &");
      await()
          .atMost(Duration.ofMinutes(2))
          .pollInSameThread()
          .untilAsserted(() -> assertThat(partitionsPerMember()).containsExactly(2L, 2L));
      assertThat(shell.run("cat first.txt second.txt")).isEmpty();

      runNext("--group shipping");
      assertThat(shell.run("cat first.txt second.txt"))
          .containsExactlyInAnyOrderElementsOf(orders(1, 1000));
      assertThat(shell.run("cat first.txt")).hasSizeBetween(400, 600);
    }

    /**
     * Runs the next step, which must contain the fragment. If the page shows output, the step's
     * output must consist of those lines, in any order because partitions are read concurrently.
     */
    TourStep runNext(String fragment) throws Exception {
      TourStep step = steps.remove();
      assertThat(step.commands()).anyMatch(command -> command.contains(fragment));
      List<String> output = new ArrayList<>();
      for (String command : step.commands()) {
        List<String> lines =
            shell.run(
                command
                    .replace("localhost:7090", "localhost:" + httpPort())
                    .replace("localhost:9092", "localhost:" + kafkaPort()));
        // The pages leave out the confirmations that these two print.
        if (!command.matches(".*funes (topic create|produce) .*")) {
          lines.forEach(line -> output.add(line.strip()));
        }
      }
      if (!step.shownOutput().isEmpty()) {
        assertThat(output).containsExactlyInAnyOrderElementsOf(step.shownOutput());
      }
      return step;
    }

    /** Returns one field of the group's offsets, ordered by partition. */
    private List<Long> shipping(String field) throws Exception {
      return shell.json("funes offsets show shipping").stream()
          .map(partition -> partition.required(field).asLong())
          .toList();
    }

    private List<Long> partitionsPerMember() throws Exception {
      JsonNode group = shell.json("funes group describe shipping").getFirst();
      assertThat(group.required("state").asText()).isEqualTo("stable");
      return List.copyOf(
          group.required("partitions").findValuesAsText("member").stream()
              .collect(Collectors.groupingBy(member -> member, Collectors.counting()))
              .values());
    }
  }
}

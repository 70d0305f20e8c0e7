package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cli.common.ExitCode;
import dev.funes.cluster.ClusterView;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cluster")
class MoveCommandsTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  @Test
  void aMoveIsAwaitedAndKeepsTheRecords() {
    run("topic create orders").succeeded();
    run("produce orders a b").succeeded();
    int target = next("orders");

    assertThat(run("topic move orders:0 --to-raft-group " + target).succeeded().lines().getFirst())
        .isEqualTo("moved orders:0 to raft group " + target);

    assertThat(raftGroups("orders")).containsExactly(target);
    assertThat(run("consume orders -o start -e").lines()).containsExactly("a", "b");
    assertThat(run("topic move orders:0 -f json --to-raft-group " + target).succeeded().lines())
        .containsExactly("{\"done\":true,\"partitionMoves\":[]}");
    assertThat(run("cluster moves").succeeded().lines()).containsExactly("no partition is moving");
    run("topic delete orders --yes").succeeded();
  }

  @Test
  void aCancelledMoveFailsTheCommandThatWaitsForIt() {
    createLarge("slow");
    List<Integer> before = raftGroups("slow");
    String command = "topic move slow:0 --rate 1KiB --to-raft-group " + next("slow");
    try (var thread = Executors.newSingleThreadExecutor()) {
      var waiting = CompletableFuture.supplyAsync(() -> run(command), thread);
      try {
        awaitCopying();
        assertThat(run("cluster moves").text()).contains("slow:0", "copying");
        run("cluster balance --partitions")
            .failedWith(ExitCode.CONFLICT, "1 partition move has not finished");
      } finally {
        assertThat(run("cluster balance --partitions --stop").succeeded().text())
            .contains("cancelled the moves of 1 partition");
      }

      assertThat(waiting.join().exitCode()).isEqualTo(ExitCode.CONFLICT);
      assertThat(waiting.join().err()).contains("the move of slow:0 was cancelled");
    }
    assertThat(raftGroups("slow")).isEqualTo(before);
    assertThat(run(command + " --no-wait").succeeded().text()).startsWith("moving slow:0");
    assertThat(run("topic move slow:0 --cancel").succeeded().text())
        .startsWith("cancelled the move of slow:0");
    run("topic delete slow --yes").succeeded();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deletingTheTopicFailsTheCommandThatWaitsForItsMove(boolean createdAgain) {
    createLarge("doomed");
    String command = "topic move doomed:0 -f json --rate 1KiB --to-raft-group " + next("doomed");
    try (var thread = Executors.newSingleThreadExecutor()) {
      var waiting = CompletableFuture.supplyAsync(() -> run(command), thread);
      try {
        awaitCopying();
      } finally {
        run("topic delete doomed --yes").succeeded();
      }
      if (createdAgain) {
        run("topic create doomed").succeeded();
      }

      assertThat(waiting.join().exitCode()).isEqualTo(ExitCode.CONFLICT);
      assertThat(waiting.join().text()).doesNotContain("done");
      assertThat(waiting.join().err())
          .contains("the move of doomed:0 was cancelled, because its topic was deleted");
    }
    if (createdAgain) {
      run("topic delete doomed --yes").succeeded();
    }
  }

  @Test
  void deletingTheTopicFailsABalanceThatWaitsForItsMoves() {
    run("topic create skewed -p 2").succeeded();
    run("topic move skewed:1 --to-raft-group " + raftGroups("skewed").getFirst()).succeeded();
    for (int partition = 0; partition < 2; partition++) {
      run("produce skewed --compression none -p " + partition + " " + "x".repeat(100_000))
          .succeeded();
    }
    try (var thread = Executors.newSingleThreadExecutor()) {
      var waiting =
          CompletableFuture.supplyAsync(
              () -> run("cluster balance --partitions --rate 1KiB"), thread);
      try {
        awaitCopying();
      } finally {
        run("topic delete skewed --yes").succeeded();
      }

      assertThat(waiting.join().exitCode()).isEqualTo(ExitCode.CONFLICT);
      assertThat(waiting.join().err()).contains("because its topic was deleted");
    }
  }

  @Test
  void anUnfinishedMoveKeepsItsTargetAndRateAndIsNamedByTheMovesBehindIt() {
    createLarge("first");
    run("topic create second").succeeded();
    int target = next("first");
    String command = "topic move first:0 --no-wait --to-raft-group " + target;
    try {
      run(command + " --rate 1KiB").succeeded();

      run(command + " --rate 1KiB").succeeded();
      run(command).succeeded();
      run(command + " --rate 50MiB").failedWith(ExitCode.CONFLICT, "keeps its rate of 1.0 KiB/s");
      run("topic move first:0 --to-raft-group " + (target % 3 + 1))
          .failedWith(ExitCode.CONFLICT, "has not finished");
      assertThat(run("topic move second:0 --timeout 1s --to-raft-group " + next("second")).err())
          .startsWith(
              "second:0 to raft group %d: waiting behind first:0; 1 of 1 moves left"
                  .formatted(next("second")));
    } finally {
      run("topic delete second --yes").succeeded();
      run("topic delete first --yes").succeeded();
    }
  }

  @Test
  void aQueueIsMovedByItsNameInAVirtualHost() {
    run("queue create Shop:Orders --vhost shop").succeeded();
    String topic = ResourceNames.givenTopic("shop", "Shop:Orders");
    int target = next(topic);

    run("topic move Shop:Orders:0 --vhost shop --to-raft-group " + target).succeeded();

    assertThat(raftGroups(topic)).containsExactly(target);
    run("topic move Shop:Orders:0 --cancel").failedWith(ExitCode.NOT_FOUND, "virtual host '/'");
    run("queue delete Shop:Orders --vhost shop --yes").succeeded();
  }

  @Test
  void doctorReportsAStuckMoveUntilItContinues() {
    run("topic create stuck -p 2").succeeded();
    run("produce stuck a -p 0").succeeded();
    run("produce stuck b -p 1").succeeded();
    int target = next("stuck");
    // Writes that never end take all of the node's free space.
    CompletableFuture<Void> freed = new CompletableFuture<>();
    CLUSTER.node(1).replica().diskReserve().admitted(1L << 55, freed);
    try {
      run("topic move stuck:0 --no-wait --to-raft-group " + target).succeeded();
      run("topic move stuck:1 --no-wait --to-raft-group " + raftGroups("stuck").getFirst())
          .succeeded();

      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(run("doctor -f json").text())
                  .contains(
                      "move-stuck",
                      "The move of stuck:0",
                      "lacks the disk space",
                      "holds up 1 other move",
                      "'funes topic move stuck:0 --cancel'"));
    } finally {
      freed.complete(null);
    }

    run("topic move stuck:0 --to-raft-group " + target).succeeded();
    assertThat(run("doctor -f json").text()).contains("fsync").doesNotContain("move-stuck");
    run("topic delete stuck --yes").succeeded();
  }

  @Test
  void dumpNamesTheTopicAndPartitionOfMovedRecords() throws IOException {
    run("topic create dumped -p 2").succeeded();
    run("produce dumped a -p 1").succeeded();
    int target = raftGroups("dumped").getLast() % 3 + 1;
    run("topic move dumped:1 --to-raft-group " + target).succeeded();

    Path partitions = CLUSTER.node(1).config().data().resolve("groups/" + target + "/partitions");
    try (var moved = Files.newDirectoryStream(partitions, "dumped-1.*")) {
      String directory = moved.iterator().next().toString();
      assertThat(new Cli("").run("dump", directory, "--records", "-f", "json").succeeded().text())
          .contains("\"topic\":\"dumped\"", "\"partition\":1");
    }
    run("topic delete dumped --yes").succeeded();
  }

  @Test
  void balanceSpreadsATopicOverAddedRaftGroups() {
    run("topic create events -p 12").succeeded();
    run("cluster add-raft-groups --total 6").succeeded();

    assertThat(run("cluster balance --partitions --dry-run").succeeded().text())
        .contains("would then move 6 partitions");
    assertThat(Set.copyOf(raftGroups("events"))).hasSize(3);
    assertThat(run("cluster balance --partitions --rate 10MiB").succeeded().text())
        .contains("moved 6 partitions");

    assertThat(raftGroups("events")).containsExactlyInAnyOrder(1, 1, 2, 2, 3, 3, 4, 4, 5, 5, 6, 6);
    assertThat(run("cluster balance --partitions -f json").succeeded().lines())
        .containsExactly("{\"done\":true,\"moves\":[],\"partitionMoves\":[]}");
    run("topic delete events --yes").succeeded();
  }

  @Test
  void badInputNamesItsCause() {
    run("topic create input").succeeded();

    run("topic move input --to-raft-group 1")
        .failedWith(ExitCode.USAGE, "expected TOPIC:PARTITION");
    run("topic move input:0").failedWith(ExitCode.USAGE, "give --to-raft-group or --cancel");
    run("topic move input:1 --to-raft-group 1").failedWith(ExitCode.NOT_FOUND, "partition");
    run("topic move input:0 --to-raft-group 99")
        .failedWith(ExitCode.USAGE, "--to-raft-group must be 1 to");
    run("topic move input:0 --to-raft-group 1 --rate 0")
        .failedWith(ExitCode.USAGE, "--rate must be at least");
    run("cluster balance --rate 1MiB").failedWith(ExitCode.USAGE, "--rate requires --partitions");
    run("topic delete input --yes").succeeded();
  }

  private static void createLarge(String topic) {
    run("topic create " + topic).succeeded();
    for (int i = 0; i < 3; i++) {
      run("produce " + topic + " --compression none " + "x".repeat(100_000)).succeeded();
    }
  }

  private static void awaitCopying() {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> run("cluster moves -f json").text().contains("\"phase\":\"copying\""));
  }

  private static int next(String topic) {
    return raftGroups(topic).getFirst() % 3 + 1;
  }

  private static List<Integer> raftGroups(String topic) {
    ClusterView view = CLUSTER.node(1).replica().view();
    return view.topic(topic)
        .partitions()
        .map(id -> view.placement().raftGroupOf(id).value())
        .toList();
  }

  private static Cli.Result run(String command) {
    return new Cli(CLUSTER.addresses()).run(command.split(" ", -1));
  }
}

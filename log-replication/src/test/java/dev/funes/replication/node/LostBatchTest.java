package dev.funes.replication.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.Topic;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.apply.StateHarness;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Outcome.Appended;
import dev.funes.replication.command.TestCommands;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a direct batch whose only copy is corrupt. */
@Tag("slow")
class LostBatchTest {
  private static final String VALUE = "not committed yet";

  @TempDir Path directory;

  @Test
  void isNotCommittedSoThatItsProducerCanSendItAgain() throws Exception {
    try (ReplicaTrio trio = new ReplicaTrio(directory, ReplicaLimits.DEFAULTS)) {
      Topic topic = trio.createTopic("orders", 1, TestCommands.SMALL);
      NodeId leader = appendOnTheLeaderAlone(trio, topic);
      List<NodeId> others = others(trio, leader);

      trio.start(leader);
      trio.start(others.getFirst()); // Its Raft log is shorter, so it is not elected.
      await().atMost(ReplicaTrio.PATIENCE).until(() -> !trio.fatal.isEmpty());
      trio.stop(leader);
      assertThat(trio.fatal).allMatch(message -> message.contains("missing from its segments"));
      trio.fatal.clear();
      trio.start(others.getLast());

      assertThat(trio.append(topic, 0, batch()))
          .isInstanceOfSatisfying(Appended.class, it -> assertThat(it.baseOffset()).isPositive());
      trio.start(leader);
      trio.awaitEqualReplicas();
      var log = Objects.requireNonNull(trio.replica(leader).log(topic.partition(0)));
      assertThat(StateHarness.values(log)).endsWith(VALUE).containsOnlyOnce(VALUE);
    }
  }

  /** Leaves all nodes stopped. Retries if the leader steps down too soon. */
  private static NodeId appendOnTheLeaderAlone(ReplicaTrio trio, Topic topic) throws IOException {
    for (int tries = 0; tries < 10; tries++) {
      trio.append(topic, 0, TestCommands.batch("committed"));
      trio.awaitEqualReplicas();
      NodeId leader = trio.onAny(each -> each.status(trio.raftGroupOf(topic, 0)).leader());
      others(trio, leader).parallelStream().forEach(trio::stop);
      trio.replica(leader).append(topic, 0, batch(), Command.Append.ANY_OFFSET, false).join();
      trio.stop(leader);
      if (corruption(trio.data(leader))) {
        return leader;
      }
      trio.ids().forEach(trio::start);
    }
    throw new AssertionError("no leader took the batch");
  }

  private static List<NodeId> others(ReplicaTrio trio, NodeId node) {
    return trio.ids().stream().filter(id -> !id.equals(node)).toList();
  }

  private static ByteBuffer batch() {
    return TestCommands.batch(7, 0, 0, VALUE);
  }

  /** False when the batch is in no segment. */
  private static boolean corruption(Path node) throws IOException {
    try (Stream<Path> files = Files.walk(node)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".log")).toList()) {
        byte[] bytes = Files.readAllBytes(file);
        int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(VALUE);
        if (at >= 0) {
          bytes[at] ^= 1;
          Files.write(file, bytes);
          return true;
        }
      }
    }
    return false;
  }
}

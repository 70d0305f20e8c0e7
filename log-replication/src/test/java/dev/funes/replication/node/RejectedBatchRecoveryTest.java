package dev.funes.replication.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.Topic;
import dev.funes.log.PartitionLog;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.apply.StateHarness;
import dev.funes.replication.command.Outcome.Appended;
import dev.funes.replication.command.TestCommands;
import dev.funes.replication.disk.DirectoryOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster recovers from a power loss after a rejected direct batch was overwritten. */
@Tag("slow")
class RejectedBatchRecoveryTest {
  @TempDir Path directory;

  @Test
  void aSurvivorLeadsTheNodeThatMissedTheDuplicate() throws IOException {
    try (ReplicaTrio trio = new ReplicaTrio(directory, ReplicaLimits.DEFAULTS)) {
      Topic topic = trio.createTopic("orders", 1, TestCommands.SMALL);
      trio.append(topic, 0, batch(0, "once"));
      trio.awaitEqualReplicas();
      NodeId a = trio.onAny(each -> each.status(trio.raftGroupOf(topic, 0)).leader());
      List<NodeId> others = trio.ids().stream().filter(id -> !id.equals(a)).toList();
      NodeId b = others.getFirst();
      NodeId c = others.getLast();
      trio.stop(c);
      Path group = Path.of("groups", trio.raftGroupOf(topic, 0).toString());
      Map<Path, byte[]> marks = appliedMarks(trio.data(a).resolve("raft"));

      assertThat(trio.append(topic, 0, batch(0, "once"))).isEqualTo(new Appended(0, true));
      trio.append(topic, 0, batch(1, "in the place of the duplicate"));
      await().atMost(ReplicaTrio.PATIENCE).until(() -> log(trio, a, topic).endOffset() == 2);

      // A power loss takes no final checkpoint, and loses the applied marks, which have no fsync.
      trio.stop(b);
      Path image = copy(trio.data(a).resolve(group), directory.resolve("image"));
      trio.stop(a);
      DirectoryOperations.deleteTree(trio.data(a).resolve(group));
      Files.move(image, trio.data(a).resolve(group));
      for (Map.Entry<Path, byte[]> mark : marks.entrySet()) {
        Files.write(mark.getKey(), mark.getValue());
      }

      trio.start(a);
      trio.start(c); // Its Raft log is shorter, so only A can be elected.
      await()
          .atMost(ReplicaTrio.PATIENCE)
          .until(() -> !trio.fatal.isEmpty() || log(trio, c, topic).endOffset() == 2);
      assertThat(trio.fatal).isEmpty();

      trio.append(topic, 0, batch(2, "later"));
      trio.start(b);
      trio.awaitEqualReplicas();
      assertThat(StateHarness.values(log(trio, c, topic)))
          .containsExactly("once", "in the place of the duplicate", "later");
    }
  }

  private static ByteBuffer batch(int sequence, String value) {
    return TestCommands.batch(7, 0, sequence, value);
  }

  private static PartitionLog log(ReplicaTrio trio, NodeId node, Topic topic) {
    return Objects.requireNonNull(trio.replica(node).log(topic.partition(0)));
  }

  private static Path copy(Path from, Path to) throws IOException {
    try (Stream<Path> tree = Files.walk(from)) {
      for (Path each : tree.toList()) {
        Files.copy(each, to.resolve(from.relativize(each)));
      }
    }
    return to;
  }

  /** Reads no other file: temporary ones come and go while the node takes part in an election. */
  private static Map<Path, byte[]> appliedMarks(Path raft) throws IOException {
    Map<Path, byte[]> marks = new HashMap<>();
    try (Stream<Path> groups = Files.list(raft)) {
      for (Path mark : groups.map(each -> each.resolve("applied")).filter(Files::exists).toList()) {
        marks.put(mark, Files.readAllBytes(mark));
      }
    }
    assertThat(marks).isNotEmpty();
    return marks;
  }
}

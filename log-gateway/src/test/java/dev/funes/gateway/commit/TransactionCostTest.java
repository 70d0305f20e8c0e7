package dev.funes.gateway.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.gateway.commit.SimulatedClients.Report;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the calls between nodes in a transaction without faults. */
final class TransactionCostTest {
  @TempDir Path directory;
  private SimulatedCluster cluster;
  private SimulatedClients clients;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aCommitToPartitionsThatItsNodeLeadsMakesNoCall() throws IOException {
    start();

    for (NodeId node : SimulatedCluster.NODES) {
      commitWithin(node, new RaftGroupId(node.value()));
    }
    SimulatedRaftGroup first = cluster.groups.get(0);
    SimulatedRaftGroup second = cluster.groups.get(1);
    first.depose();
    second.depose();
    first.elect(new NodeId(2));
    second.elect(new NodeId(1));
    cluster.clock.advance(Duration.ofSeconds(4));
    commitWithin(new NodeId(1), second.id);

    assertThat(cluster.calls).isEmpty();
  }

  private void commitWithin(NodeId node, RaftGroupId raftGroup) {
    List<Integer> partitions = partitionsOf(raftGroup);
    var commit =
        clients.commitOn(cluster.node(node), partitions, OptionalInt.of(partitions.getFirst()));
    assertThat(await(commit).report).isEqualTo(Report.COMMITTED);
  }

  private void start() throws IOException {
    cluster = new SimulatedCluster(1, directory);
    clients = new SimulatedClients(cluster);
  }

  private List<Integer> partitionsOf(RaftGroupId raftGroup) {
    return IntStream.range(0, SimulatedCluster.TOPIC.partitionCount())
        .filter(i -> cluster.groupOf(SimulatedCluster.TOPIC.partition(i)).id.equals(raftGroup))
        .boxed()
        .toList();
  }

  private <T> T await(CompletableFuture<T> result) {
    for (int millis = 0; millis < 10_000 && !result.isDone(); millis++) {
      cluster.clock.advance(Duration.ofMillis(1));
    }
    assertThat(result).isCompleted();
    return result.join();
  }
}

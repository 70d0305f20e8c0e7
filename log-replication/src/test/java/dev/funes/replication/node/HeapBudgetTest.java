package dev.funes.replication.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HeapBudgetTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId PEER = new NodeId(2);
  private static final HeapCost OBJECT = new HeapCost(600, 0);

  private final ClusterView view =
      ClusterView.empty(
          Placement.of(
              "test",
              IntStream.rangeClosed(1, 3)
                  .mapToObj(id -> new NodeEndpoint(new NodeId(id), "node-" + id, 1, 2, ""))
                  .toList()));
  private final HeapBudget budget = new HeapBudget(SELF, () -> view, () -> Catalog.EMPTY, 1L << 40);

  @Test
  void aReservationCountsOnceOnTheSmallestNodeUntilItIsReleased() {
    budget.updatePeer(PEER, new HeapBudget.State(1_000, 100));

    assertThat(budget.reserve("a", OBJECT)).isNull();
    assertThat(budget.reserve("a", OBJECT)).isNull();
    assertThat(budget.reserve("b", OBJECT)).isEqualTo(new HeapBudget.Shortage(PEER, 1_300, 1_000));
    budget.release("a");
    assertThat(budget.reserve("b", OBJECT)).isNull();
  }

  @Test
  void consumersCountUntilTheyEnd() {
    budget.limitTo(4 * HeapBudget.CONSUMER_BYTES);
    List<Runnable> ends = Stream.generate(budget::addConsumer).limit(4).toList();
    assertThat(budget.clientShortage(HeapBudget.CONSUMER_BYTES)).isNotNull();

    ends.forEach(Runnable::run);
    assertThat(budget.clientShortage(HeapBudget.CONSUMER_BYTES)).isNull();
  }
}

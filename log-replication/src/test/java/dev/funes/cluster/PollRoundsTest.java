package dev.funes.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PollRoundsTest {

  @ParameterizedTest
  @CsvSource({"1,1", "3,1", "13,1", "14,2", "100,9", "128,11"})
  void reachesEveryOtherNodeInRoundsOfBoundedSize(int nodeCount, int roundCount) {
    Placement placement = Placement.of("c", MetadataVotersTest.nodes(nodeCount, _ -> ""));
    NodeId self = new NodeId(nodeCount);
    PollRounds rounds = new PollRounds(self);
    Set<NodeId> polled = new HashSet<>();

    for (int i = 0; i < roundCount; i++) {
      List<NodeId> round = rounds.next(placement);
      assertThat(round).hasSizeLessThanOrEqualTo(PollRounds.NODES_PER_ROUND_MAX);
      polled.addAll(round);
    }

    assertThat(polled).hasSize(nodeCount - 1).doesNotContain(self);
  }
}

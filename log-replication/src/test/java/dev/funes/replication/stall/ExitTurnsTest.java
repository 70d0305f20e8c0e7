package dev.funes.replication.stall;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.MetadataVoters;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExitTurnsTest {

  @ParameterizedTest
  @ValueSource(ints = {3, 7, 100})
  void votersOfOneRaftGroupExitInDifferentEarlyTurns(int nodeCount) {
    Placement placement =
        Placement.of(
            "c",
            IntStream.rangeClosed(1, nodeCount)
                .mapToObj(id -> new NodeEndpoint(new NodeId(id), "h" + id, 7070, 7080))
                .toList());
    List<NodeId> voters = MetadataVoters.founders(placement);
    List<List<NodeId>> groups = new ArrayList<>(placement.dataReplicas().values());
    groups.add(voters);

    for (List<NodeId> group : groups) {
      assertThat(group.stream().map(node -> ExitTurns.of(node, placement, voters)))
          .doesNotHaveDuplicates()
          .allMatch(turn -> turn < 7);
    }
  }
}

package dev.funes.broker.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.Finding;
import dev.funes.proto.v1.PartitionMoveStatus;
import dev.funes.proto.v1.PartitionMoveStatus.Phase;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class MoveRulesTest {
  private static final String NO_LEADER = "Raft group 2 has no leader";

  @Test
  void movesWithoutAProblemAreNotReported() {
    assertThat(
            MoveRules.check(
                List.of(move("orders", Phase.COPYING, ""), move("events", Phase.WAITING, ""))))
        .isEmpty();
  }

  @Test
  void theMoveThatHoldsUpOthersComesFirstAndOnlyItCanBeCancelled() {
    List<PartitionMoveStatus> moves =
        new ArrayList<>(Collections.nCopies(9, move("old", Phase.SWITCHED, NO_LEADER)));
    moves.add(move("orders", Phase.COPYING, NO_LEADER));
    moves.addAll(Collections.nCopies(2, move("events", Phase.WAITING, "")));

    List<Finding> findings = MoveRules.check(moves);

    assertThat(findings).hasSize(5);
    assertThat(findings.getFirst().getText())
        .isEqualTo(
            "The move of orders:3 from Raft group 1 to 2 cannot continue: Raft group 2 has no leader. It holds up 2 other moves and any compaction of the partition.");
    assertThat(findings.getFirst().getAdvice()).contains("'funes topic move orders:3 --cancel'");
    assertThat(findings.getLast().getText()).contains("old:3", "cannot finish");
    assertThat(findings.getLast().getAdvice()).doesNotContain("cancel");
  }

  @Test
  void aHiddenTopicGetsAPlaceholder() {
    Finding finding = MoveRules.check(List.of(move("", Phase.COPYING, "hidden"))).getFirst();

    assertThat(finding.getText())
        .startsWith("The move of a partition from")
        .doesNotContain("other move");
    assertThat(finding.getAdvice()).contains("move TOPIC:3 --cancel");
  }

  private static PartitionMoveStatus move(String topic, Phase phase, String problem) {
    return PartitionMoveStatus.newBuilder()
        .setTopic(topic)
        .setPartition(3)
        .setFromRaftGroup(1)
        .setToRaftGroup(2)
        .setPhase(phase)
        .setProblem(problem)
        .build();
  }
}

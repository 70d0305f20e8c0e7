package dev.funes.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MetadataVotersTest {

  @Test
  void everyNodeOfASmallClusterVotesEvenIfItIsDrained() {
    assertThat(voters(nodes(5, _ -> ""), drained(2))).containsExactly(1, 2, 3, 4, 5);
  }

  @Test
  void fiveOfSevenNodesVote() {
    List<NodeEndpoint> nodes = nodes(7, _ -> "");

    assertThat(voters(nodes, ClusterMembers.NONE)).containsExactly(1, 2, 3, 4, 5);
  }

  @Test
  void theVotersOfAHundredNodesSurviveTheLossOfAnyOfThreeZones() {
    List<NodeEndpoint> nodes = nodes(100, id -> id <= 50 ? "a" : id < 100 ? "b" : "c");

    assertThat(voters(nodes, ClusterMembers.NONE)).containsExactly(1, 2, 51, 52, 100);
  }

  @Test
  void aDrainedVoterIsSucceededAndTheOthersStay() {
    List<NodeEndpoint> nodes = nodes(9, id -> "zone" + id % 3);

    assertThat(voters(nodes, drained(3))).containsExactly(1, 2, 4, 5, 6);
  }

  @Test
  void aReplacedNodeIsTheLastChoice() {
    ClusterMembers members =
        drained(5, 6).withDuty(new NodeId(1), new NodeDuty.Replaced(new NodeId(4)));

    assertThat(voters(nodes(6, _ -> ""), members)).containsExactly(2, 3, 4, 5, 6);
  }

  @Test
  void theFoundersDoNotDependOnZones() {
    assertThat(MetadataVoters.founders(Placement.of("c", nodes(7, _ -> "")))).hasSize(7);
    assertThat(MetadataVoters.founders(Placement.of("c", nodes(8, id -> id < 8 ? "a" : "b"))))
        .extracting(NodeId::value)
        .containsExactly(1, 2, 3, 4, 5);
  }

  static List<NodeEndpoint> nodes(int count, IntFunction<String> zone) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(id -> new NodeEndpoint(new NodeId(id), "h" + id, 7070, 7080, zone.apply(id)))
        .toList();
  }

  private static ClusterMembers drained(int... ids) {
    ClusterMembers members = ClusterMembers.NONE;
    for (int id : ids) {
      members = members.withDuty(new NodeId(id), new NodeDuty.Drained());
    }
    return members;
  }

  private static List<Integer> voters(List<NodeEndpoint> nodes, ClusterMembers members) {
    return MetadataVoters.of(nodes, members).stream().map(NodeId::value).toList();
  }
}

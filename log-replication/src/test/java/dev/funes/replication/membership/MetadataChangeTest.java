package dev.funes.replication.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeId;
import dev.funes.raft.RaftVoters;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Sets of nodes are written as strings of one-digit ids. Node 1 is the first leader. */
class MetadataChangeTest {

  @Test
  void sevenVotersShrinkToFiveAndTheOneThatIsDownGoesFirst() {
    assertThat(steps("1234567", "", "1234567", "12345", "7"))
        .containsExactly("demoting node 7", "demoting node 6");
  }

  @Test
  void votersAreExchangedOneAtATimeAndTheLeaderLast() {
    assertThat(steps("12345", "67", "234567", "34567", ""))
        .containsExactly(
            "promoting node 6",
            "demoting node 2",
            "promoting node 7",
            "transferring leadership to node 3 before this node stops voting",
            "removing node 1");
  }

  @Test
  void votersThatAreDownLeaveBeforeTheirSuccessorsCome() {
    assertThat(steps("12345", "67", "1234567", "12367", "45"))
        .containsExactly(
            "demoting node 4", "demoting node 5", "promoting node 6", "promoting node 7");
  }

  @Test
  void aListenerThatIsBehindIsNotPromotedAndItsPredecessorStays() {
    assertThat(steps("12345", "6", "123456", "12346", "6")).isEmpty();
  }

  @Test
  void aRemovedVoterLeavesEvenIfItsSuccessorIsDown() {
    assertThat(steps("12345", "6", "12346", "12346", "6")).containsExactly("removing node 5");
    assertThat(steps("12345", "6", "23456", "23456", "6")).hasSize(2).endsWith("removing node 1");
    assertThat(steps("12345", "6", "12346", "12346", "346")).isEmpty();
  }

  @Test
  void noVoterLeavesThatTheQuorumNeeds() {
    assertThat(steps("1234567", "", "1234567", "12345", "345")).isEmpty();
  }

  @Test
  void aSuccessorIsPromotedIfTheSurplusVotersCannotLeaveWithoutIt() {
    assertThat(steps("1234567", "8", "12345678", "13458", "345")).startsWith("promoting node 8");
  }

  @Test
  void listenersComeAndGoAfterTheVoters() {
    assertThat(steps("1234", "9", "123456", "12345", ""))
        .containsExactly("adding node 5", "removing node 9", "adding node 6");
  }

  /** Makes the first option until none is left. */
  private static List<String> steps(
      String firstVoters, String firstListeners, String nodes, String desired, String down) {
    Set<NodeId> voters = new TreeSet<>(ids(firstVoters));
    Set<NodeId> listeners = new TreeSet<>(ids(firstListeners));
    NodeId leader = new NodeId(1);
    List<String> steps = new ArrayList<>();
    while (steps.size() < 20) {
      RaftVoters now = new RaftVoters(List.copyOf(voters), List.copyOf(listeners), true);
      List<MetadataChange> options =
          MetadataChange.options(
              leader, now, ids(nodes), ids(desired), node -> !ids(down).contains(node));
      if (options.isEmpty()) {
        break;
      }
      MetadataChange change = options.getFirst();
      steps.add(change.describe(now));
      voters.remove(change.node());
      listeners.remove(change.node());
      switch (change.kind()) {
        case VOTE -> voters.add(change.node());
        case LISTEN -> listeners.add(change.node());
        case REMOVE -> {}
        case LEAD -> {
          leader = change.node();
          voters.add(leader);
        }
      }
    }
    return steps;
  }

  private static List<NodeId> ids(String digits) {
    return digits.chars().mapToObj(digit -> new NodeId(digit - '0')).toList();
  }
}

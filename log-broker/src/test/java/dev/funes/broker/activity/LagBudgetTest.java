package dev.funes.broker.activity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicRecord;
import dev.funes.group.OpaqueBytes;
import dev.funes.proto.v1.GroupsSample;
import dev.funes.state.CommittedOffset;
import dev.funes.state.KeyedState;
import dev.funes.state.StateChanges;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LagBudgetTest {
  /** The weight of a group with one offset. */
  private static final int WEIGHT = 7;

  private final CoordinatedGroups groups = new CoordinatedGroups(1, 1);
  private final LagBudget budget = new LagBudget(3 * WEIGHT);
  private KeyedState state;

  @BeforeEach
  void commitInManyGroups(@TempDir Path directory) throws IOException {
    state = KeyedState.open(directory);
    for (int i = 1; i <= 500; i++) {
      commit("g" + i, i);
    }
  }

  @AfterEach
  void close() {
    state.close();
  }

  @Test
  void theMostRecentGroupsStayAndACommitBringsOneBack() throws IOException {
    assertThat(round(1)).containsExactly(498L, 499L, 500L);
    assertThat(budget.used()).isEqualTo(3 * WEIGHT);

    commit("g1", 600);
    groups.read(state, 2, Long.MAX_VALUE);

    assertThat(groups.withoutMembers()).as("no idle group was read").hasSize(4);
    assertThat(round(3)).containsExactly(499L, 500L, 600L);
  }

  @Test
  void aGroupWithMembersDoesNotCount() throws IOException {
    var member =
        new ClassicMember("one", "", "", "", 10_000, 60_000, 1, List.of(), OpaqueBytes.EMPTY);
    var running =
        new ClassicRecord(
            1, 1, ClassicRecord.Phase.STABLE, "consumer", "range", "one", 0, List.of(member));
    write(changes -> changes.putGroupRecord("g500", running.encode()));

    assertThat(round(1)).containsExactly(497L, 498L, 499L);
  }

  @Test
  void evictedGroupsReturnWhenOthersAreDeleted() throws IOException {
    round(1);
    write(changes -> changes.deleteGroup("g500"));

    assertThat(round(LagBudget.READMIT_ROUNDS)).containsExactly(498L, 499L);
    assertThat(round(LagBudget.READMIT_ROUNDS + 1)).containsExactly(497L, 498L, 499L);
  }

  @Test
  void onlyChangedGroupsAreSent() throws IOException {
    RaftGroupReports reports = new RaftGroupReports();
    assertThat(report(reports, 1).getGroupsList()).hasSize(500);
    report(reports, 2);
    assertThat(report(reports, 3).getUnchanged()).isTrue();

    commit("new", 600);
    write(changes -> changes.deleteGroup("g1"));
    assertThat(report(reports, 4).getGroupsList()).hasSize(1);
    assertThat(reports.groups()).hasSize(500).containsKey("new").doesNotContainKey("g1");
    assertThat(groups.report(new RaftGroupReports().request()).getGroupsList()).hasSize(500);
  }

  private GroupsSample report(RaftGroupReports reports, int round) {
    groups.read(state, round, Long.MAX_VALUE);
    groups.measure(Samples.VIEW, reports.partitions(Samples.PLACEMENT), round);
    groups.sample(Samples.VIEW, round);
    GroupsSample report = groups.report(reports.request());
    reports.offer(report);
    reports.mergeGroups();
    return report;
  }

  /** Returns the commit times of the measured groups. */
  private List<Long> round(int round) {
    groups.read(state, round, Long.MAX_VALUE);
    budget.enforce(List.of(groups), round);
    return groups.withoutMembers().map(GroupProgress::usedMillis).sorted().toList();
  }

  private void commit(String group, long timeMillis) throws IOException {
    write(changes -> changes.putOffset(group, 1, 0, new CommittedOffset(1, -1, "", timeMillis)));
  }

  private void write(Consumer<StateChanges> change) throws IOException {
    StateChanges changes = state.changes();
    change.accept(changes);
    state.write(changes, state.appliedIndex() + 1);
  }
}

package dev.funes.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.group.Assignor;
import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicRecord;
import dev.funes.group.ClassicRecord.Phase;
import dev.funes.group.GroupRecord;
import dev.funes.group.Member;
import dev.funes.group.OffsetTarget;
import dev.funes.group.OpaqueBytes;
import dev.funes.group.OwnedPartition;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.GroupCommand.CloseGroupSlot;
import dev.funes.replication.command.GroupCommand.CommitOffsets;
import dev.funes.replication.command.GroupCommand.DeleteGroup;
import dev.funes.replication.command.GroupCommand.ExpireGroup;
import dev.funes.replication.command.GroupCommand.ExpireGroupSlots;
import dev.funes.replication.command.GroupCommand.StageOffsets;
import dev.funes.replication.command.GroupCommand.UpdateClassicGroup;
import dev.funes.replication.command.GroupCommand.UpdateGroup;
import dev.funes.replication.command.OffsetUpdate;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.Outcome.ClassicRejection;
import dev.funes.replication.command.Outcome.Done;
import dev.funes.replication.command.Outcome.Fenced;
import dev.funes.replication.command.Outcome.Invalid;
import dev.funes.replication.command.Outcome.NoOpenSlot;
import dev.funes.replication.command.Outcome.NotOwner;
import dev.funes.replication.command.Outcome.UnknownMember;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import dev.funes.state.KeyedState;
import dev.funes.state.OffsetCause;
import dev.funes.transaction.GroupSlot;
import dev.funes.transaction.GroupSlotRows;
import dev.funes.transaction.StagedOffset;
import dev.funes.transaction.TransactionEnd;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules that apply enforces for offsets in transactions. */
class GroupSlotsTest {
  private static final String GROUP = "billing";
  private static final long PRODUCER = 7;
  private static final short EPOCH = 3;
  private static final long NOW = 1_000;
  private static final Done DONE = new Done();

  @TempDir Path directory;

  private StateHarness replica;
  private int index;

  @BeforeEach
  void start() throws IOException {
    replica = new StateHarness(directory, Long.MAX_VALUE / 2);
  }

  @AfterEach
  void stop() throws IOException {
    replica.state.close();
  }

  @Test
  void aCommitStoresTheLastStagedOffsetsAsOneEntryOfTheHistory() throws IOException {
    apply(stage(1, offset(0, 4), offset(1, 8)), stage(1, offset(0, 5)));
    assertThat(committed()).isEmpty();
    assertThat(staged()).containsExactly(5L, 8L);

    apply(close(1, true), close(1, true));

    assertThat(committed()).containsExactly(5L, 8L);
    assertThat(staged()).isEmpty();
    assertThat(keyed().history(GROUP, 0, 10)).hasSize(1);
    assertThat(keyed().offsets(GROUP).getFirst().offset())
        .isEqualTo(new CommittedOffset(5, 2, "zoë", NOW));
  }

  @Test
  void anAbortLeavesNothing() throws IOException {
    apply(stage(1, offset(0, 5)), close(1, false));

    assertThat(staged()).isEmpty();
    assertThat(keyed().hasGroup(GROUP)).isFalse();
  }

  @Test
  void offsetsThatArriveAfterTheirCloseAreRejected() throws IOException {
    assertThat(apply(close(2, true), stage(2, offset(0, 5)), stage(1, offset(0, 5))))
        .containsExactly(DONE, new NoOpenSlot(), new NoOpenSlot());

    apply(new CloseGroupSlot(GROUP, new TransactionEnd(PRODUCER, (short) 4, 3, false)));
    assertThat(apply(stage(4, offset(0, 5)))).containsExactly(new Fenced((short) 4));
    assertThat(staged()).isEmpty();
  }

  @Test
  void aLateCloseDoesNotEndTheNextTransaction() throws IOException {
    apply(stage(1, offset(0, 5)), close(1, true), stage(2, offset(0, 9)), close(1, true));

    assertThat(committed()).containsExactly(5L);
    assertThat(staged()).containsExactly(9L);
  }

  @Test
  void aLaterCommitOrResetWinsAlsoAfterARestart() throws IOException {
    apply(stage(1, offset(0, 5), offset(1, 5), offset(2, 5)));
    replica.closeAndReopen();

    OffsetUpdate reset =
        new OffsetUpdate(OffsetCause.RESET, 0, List.of(new OffsetTarget(1, 1, 2L)));
    apply(
        commit("", 0, offset(0, 1)),
        new UpdateGroup(GROUP, 0, GroupRecord.empty(1).next(), reset),
        close(1, true));

    assertThat(committed()).containsExactly(1L, 2L, 5L);
  }

  @Test
  void aDeletedGroupStaysDeleted() throws IOException {
    apply(
        commit("", 0, offset(0, 1)),
        stage(1, offset(0, 5)),
        new DeleteGroup(GROUP, 0),
        close(1, true));

    assertThat(keyed().hasGroup(GROUP)).isFalse();
  }

  @Test
  void neitherAGroupNorASlotExpiresWhileATransactionIsOpen() throws IOException {
    Command[] expiries = {new ExpireGroup(GROUP, 0, NOW + 1), new ExpireGroupSlots(GROUP, NOW + 1)};
    apply(commit("", 0, offset(0, 1)), stage(1, offset(1, 5)));
    apply(expiries);
    apply(close(1, true));
    assertThat(committed()).containsExactly(1L, 5L);

    apply(expiries);
    List<GroupSlot> slots = new ArrayList<>();
    GroupSlotRows.forEachSlot(keyed().rows(), (_, _, slot) -> slots.add(slot));
    assertThat(slots).isEmpty();
    assertThat(committed()).isEmpty();
  }

  @Test
  void aClassicMemberIsFencedByItsGenerationButNotByARebalance() throws IOException {
    OpaqueBytes none = OpaqueBytes.copyOf(new byte[0]);
    ClassicMember member =
        new ClassicMember(
            "m", "", "c", "h", 10, 20, 1, List.of(new ClassicMember.Protocol("p", none)), none);
    apply(
        new UpdateClassicGroup(
            GROUP, new ClassicRecord(1, 7, Phase.COMPLETING, "t", "p", "m", 0, List.of(member))));

    assertThat(apply(stageAs("gone", 7, false), stageAs("m", 6, false), stageAs("", 0, true)))
        .containsExactly(
            new UnknownMember(), ClassicRejection.OTHER_GENERATION, ClassicRejection.HAS_MEMBERS);
    assertThat(staged()).isEmpty();
    assertThat(apply(stageAs("m", 7, false), stageAs("", 0, false))).containsExactly(DONE, DONE);
  }

  @Test
  void aNativeMemberMustOwnThePartition() throws IOException {
    PartitionId partition = new PartitionId(1, 0);
    Member owner = member("m", Map.of(partition, new OwnedPartition(4, false)));
    apply(new UpdateGroup(GROUP, 0, new GroupRecord(1, 4, false, 0, List.of(owner), null), null));

    assertThat(apply(stageAs("m", 3, true), stageAs("", 0, true), stageAs("m", 4, true)))
        .containsExactly(new NotOwner(partition), new NotOwner(partition), DONE);
    StagedOffset staged = GroupSlotRows.staged(keyed().rows(), GROUP).getFirst();
    assertThat(staged.precedesGrant("m", 4)).isFalse();
    assertThat(staged.precedesGrant("m", 5)).isTrue();
    assertThat(staged.precedesGrant("replacement", 4)).isTrue();
  }

  @Test
  void aCurrentKafkaMemberMayStageAPartitionThatNoOtherMemberHolds() throws IOException {
    PartitionId taken = new PartitionId(1, 0);
    PartitionId free = new PartitionId(1, 1);
    List<Member> members =
        List.of(member("m", Map.of()), member("next", Map.of(taken, new OwnedPartition(4, false))));
    apply(new UpdateGroup(GROUP, 0, new GroupRecord(1, 4, false, 0, members, null), null));

    assertThat(
            apply(
                stageInKafka("m", 4, taken, true),
                stageInKafka("m", 3, free, true),
                stageInKafka("gone", 4, free, true),
                stageInKafka("m", 4, free, false)))
        .containsExactly(
            new NotOwner(taken), new NotOwner(free), new UnknownMember(), new NotOwner(free));
    assertThat(staged()).isEmpty();

    assertThat(apply(stageInKafka("m", 4, free, true))).containsExactly(DONE);
    assertThat(staged()).hasSize(1);
  }

  @Test
  void theOffsetsOfOneTransactionAreLimited() throws IOException {
    GroupOffset[] all =
        IntStream.range(0, StageOffsets.OFFSETS_MAX)
            .mapToObj(i -> offset(i, 1))
            .toArray(GroupOffset[]::new);

    assertThat(apply(stage(1, all), stage(1, offset(0, 2)), stage(1, offset(all.length, 1))))
        .containsExactly(
            DONE, DONE, new Invalid("a transaction can commit at most 10000 offsets of a group"));
  }

  private static StageOffsets stage(long number, GroupOffset... offsets) {
    return new StageOffsets(commit("", 0, offsets), PRODUCER, EPOCH, number, true);
  }

  private static StageOffsets stageAs(String member, long generation, boolean checksOwners) {
    return new StageOffsets(
        commit(member, generation, offset(0, 5)), PRODUCER, EPOCH, 1, checksOwners);
  }

  private static StageOffsets stageInKafka(
      String member, long generation, PartitionId id, boolean anyPartition) {
    var offsets = List.of(offset(id.partition(), 5));
    var commit = new CommitOffsets(GROUP, member, generation, offsets, "", anyPartition);
    return new StageOffsets(commit, PRODUCER, EPOCH, 1, false);
  }

  private static Member member(String id, Map<PartitionId, OwnedPartition> held) {
    return new Member(
        id,
        "",
        "",
        "h",
        "",
        new TreeSet<>(),
        "",
        Assignor.BALANCED,
        10_000,
        60_000,
        1,
        new TreeMap<>(held));
  }

  private static CloseGroupSlot close(long number, boolean commit) {
    return new CloseGroupSlot(GROUP, new TransactionEnd(PRODUCER, EPOCH, number, commit));
  }

  private static CommitOffsets commit(String member, long generation, GroupOffset... offsets) {
    return new CommitOffsets(GROUP, member, generation, List.of(offsets));
  }

  private static GroupOffset offset(int partition, long offset) {
    return new GroupOffset(1, partition, new CommittedOffset(offset, 2, "zoë", 0));
  }

  private List<Long> committed() {
    return keyed().offsets(GROUP).stream().map(each -> each.offset().offset()).toList();
  }

  private List<Long> staged() {
    return GroupSlotRows.staged(keyed().rows(), GROUP).stream()
        .map(each -> each.offset().offset().offset())
        .toList();
  }

  private KeyedState keyed() {
    return replica.state.keyed();
  }

  private List<Applied> apply(Command... commands) throws IOException {
    return replica.apply(index++, new DataEntry(NOW, List.of(commands))).outcomes();
  }
}

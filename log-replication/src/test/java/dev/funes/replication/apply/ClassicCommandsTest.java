package dev.funes.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicMember.Protocol;
import dev.funes.group.ClassicRecord;
import dev.funes.group.ClassicRecord.Phase;
import dev.funes.group.GroupRecord;
import dev.funes.group.OffsetTarget;
import dev.funes.group.OpaqueBytes;
import dev.funes.group.StoredGroup;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.GroupCommand.CommitOffsets;
import dev.funes.replication.command.GroupCommand.DeleteGroup;
import dev.funes.replication.command.GroupCommand.DeleteOffsets;
import dev.funes.replication.command.GroupCommand.MigrateGroup;
import dev.funes.replication.command.GroupCommand.UpdateClassicGroup;
import dev.funes.replication.command.GroupCommand.UpdateGroup;
import dev.funes.replication.command.OffsetUpdate;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.Outcome.ClassicRejection;
import dev.funes.replication.command.Outcome.Done;
import dev.funes.replication.command.Outcome.GroupUpdated;
import dev.funes.replication.command.Outcome.UnknownMember;
import dev.funes.replication.command.Outcome.VersionConflict;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import dev.funes.state.OffsetCause;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules that apply enforces for classic groups. */
class ClassicCommandsTest {
  private static final String GROUP = "billing";
  private static final int GENERATION = 7;
  private static final OffsetUpdate RESET =
      new OffsetUpdate(OffsetCause.RESET, 0, List.of(new OffsetTarget(1, 0, 2L)));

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
  void aCommitNeedsTheMemberItsInstanceIdAndTheGeneration() throws IOException {
    store(running(1, Phase.STABLE));

    assertThat(apply(commit("gone", "", GENERATION))).isEqualTo(new UnknownMember());
    assertThat(apply(commit("gone", "i", GENERATION))).isEqualTo(ClassicRejection.FENCED_INSTANCE);
    assertThat(apply(commit("m", "other", GENERATION))).isEqualTo(new UnknownMember());
    assertThat(apply(commit("m", "i", GENERATION - 1)))
        .isEqualTo(ClassicRejection.OTHER_GENERATION);
    assertThat(apply(commit("m", "", GENERATION + 1))).isEqualTo(ClassicRejection.OTHER_GENERATION);
    assertThat(replica.state.keyed().offsets(GROUP)).isEmpty();

    assertThat(apply(commit("m", "i", GENERATION))).isEqualTo(new Done());
    assertThat(replica.state.keyed().history(GROUP, 0, 10)).hasSize(1);
  }

  @Test
  void aCommitPassesWhileMembersRejoinButNotBeforeTheAssignment() throws IOException {
    store(running(1, Phase.PREPARING));
    assertThat(apply(commit("m", "", GENERATION))).isEqualTo(new Done());

    store(running(2, Phase.COMPLETING));
    assertThat(apply(commit("m", "", GENERATION))).isEqualTo(ClassicRejection.UNASSIGNED);
  }

  @Test
  void changesByNonMembersNeedAnEmptyGroup() throws IOException {
    ClassicRecord running = running(1, Phase.STABLE);
    store(running);
    for (Command command : changesByNonMembers(running)) {
      assertThat(apply(command)).isEqualTo(ClassicRejection.HAS_MEMBERS);
    }
    assertThat(apply(new DeleteGroup(GROUP, 1))).isEqualTo(ClassicRejection.HAS_MEMBERS);
    assertThat(stored()).isEqualTo(running);

    ClassicRecord empty = ClassicRecord.empty(2, 5);
    store(empty);
    for (Command command : changesByNonMembers(empty)) {
      assertThat(apply(command)).isInstanceOfAny(Done.class, GroupUpdated.class);
    }
    assertThat(stored()).as("a reset keeps the kind").isEqualTo(empty.next());
    assertThat(replica.state.keyed().offsets(GROUP))
        .extracting(each -> each.offset().offset())
        .containsExactly(2L);
    assertThat(apply(new DeleteGroup(GROUP, 3))).isEqualTo(new Done());
    assertThat(replica.state.keyed().groups()).isEmpty();
  }

  @Test
  void onlyAnUnusedGroupChangesKind() throws IOException {
    store(ClassicRecord.empty(1, 5));
    GroupRecord paused = new GroupRecord(2, 0, true, 5, List.of(), null);
    assertThat(apply(new UpdateGroup(GROUP, 1, paused, null))).isEqualTo(new GroupUpdated(2, 0));
    assertThat(stored()).isEqualTo(paused);

    assertThat(apply(new UpdateClassicGroup(GROUP, running(2, Phase.STABLE))))
        .isEqualTo(new VersionConflict(2));
    assertThat(apply(new UpdateClassicGroup(GROUP, running(3, Phase.STABLE))))
        .isEqualTo(ClassicRejection.NATIVE_IN_USE);

    apply(new UpdateGroup(GROUP, 2, paused.next(0, false, 5, List.of(), null), null));
    store(running(4, Phase.STABLE));
  }

  @Test
  void aMigrationChangesTheKindOfAGroupInUseOnlyFromItsCurrentVersion() throws IOException {
    store(running(1, Phase.STABLE));
    GroupRecord inUse = new GroupRecord(2, 0, true, 5, List.of(), null);
    assertThat(apply(new MigrateGroup(GROUP, inUse))).isEqualTo(new GroupUpdated(2, 0));
    assertThat(apply(new MigrateGroup(GROUP, running(2, Phase.PREPARING))))
        .isEqualTo(new VersionConflict(2));
    assertThat(stored()).isEqualTo(inUse);

    apply(new MigrateGroup(GROUP, running(3, Phase.PREPARING)));
    assertThat(stored()).isEqualTo(running(3, Phase.PREPARING));
  }

  @Test
  void theStoredLayoutIsFixed() {
    assertThat(HexFormat.of().formatHex(running(1, Phase.STABLE).encode()))
        .isEqualTo(
            "40010703"
                + "000174"
                + "000170"
                + "00016d"
                + "0001"
                + "03"
                + "000169"
                + "000163"
                + "000168"
                + "0a1401"
                + "01"
                + "020109"
                + "0108");
  }

  private static List<Command> changesByNonMembers(ClassicRecord record) {
    return List.of(
        commit("", "", 0),
        new DeleteOffsets(GROUP, List.of(new PartitionId(1, 0))),
        new UpdateGroup(GROUP, record.version(), record.asNative().next(), RESET));
  }

  private static ClassicRecord running(long version, Phase phase) {
    List<Protocol> protocols = List.of(new Protocol("p", OpaqueBytes.copyOf(new byte[] {9})));
    ClassicMember member =
        new ClassicMember(
            "m", "i", "c", "h", 10, 20, 1, protocols, OpaqueBytes.copyOf(new byte[] {8}));
    return new ClassicRecord(version, GENERATION, phase, "t", "p", "m", 0, List.of(member));
  }

  private static CommitOffsets commit(String member, String instance, long generation) {
    return new CommitOffsets(
        GROUP,
        member,
        generation,
        List.of(new GroupOffset(1, 0, new CommittedOffset(5, -1, "", 0))),
        instance,
        false);
  }

  private void store(ClassicRecord record) throws IOException {
    assertThat(apply(new UpdateClassicGroup(GROUP, record)))
        .isEqualTo(new GroupUpdated(record.version(), 0));
  }

  private StoredGroup stored() {
    return StoredGroup.decode(Objects.requireNonNull(replica.state.keyed().groupRecord(GROUP)));
  }

  private Applied apply(Command command) throws IOException {
    return replica.apply(index++, new DataEntry(1_000, List.of(command))).outcomes().getFirst();
  }
}

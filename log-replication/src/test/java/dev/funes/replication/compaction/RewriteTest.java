package dev.funes.replication.compaction;

import static dev.funes.replication.compaction.SimulatedGroup.ID;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.record.Filler;
import dev.funes.replication.apply.CompactionProgress;
import dev.funes.replication.apply.StateHarness;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.CompactionCommand.DiscardRewrite;
import dev.funes.replication.command.CompactionCommand.Expected;
import dev.funes.replication.command.CompactionCommand.PassDone;
import dev.funes.replication.command.CompactionCommand.RewriteChunk;
import dev.funes.replication.command.CompactionCommand.SwapSegments;
import dev.funes.replication.command.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How replicas apply the commands of a rewrite. A checkpoint is due after every entry. */
class RewriteTest {
  private static final Outcome DONE = new Outcome.Done();
  private static final ByteBuffer FILLER = Filler.of(0, 2, 1);
  private static final RewriteChunk FIRST = new RewriteChunk(ID, 0, 0, FILLER.slice(0, 20));
  private static final RewriteChunk SECOND = new RewriteChunk(ID, 0, 20, FILLER.slice(20, 41));
  private static final SwapSegments SWAP = swap(2, FILLER);

  @TempDir Path directory;
  private SimulatedGroup group;
  private StateHarness replica;

  @BeforeEach
  void start() throws IOException {
    group = new SimulatedGroup(directory, 1, 1);
    replica = group.leader();
    group.appendSegment("a=1", "a=2");
    group.appendSegment("a=3");
    replica.finishCheckpoints();
  }

  @AfterEach
  void stop() {
    group.close();
  }

  @Test
  void checkpointsPauseDuringARewriteAndResumeWithItsSwap() throws IOException {
    group.commit(FIRST);
    group.appendSegment("b=1");
    group.commit(SECOND);
    replica.state.takeCheckpoint();
    assertThat(replica.background).isEmpty();

    assertThat(group.commit(SWAP)).isEqualTo(DONE);

    assertThat(replica.background).hasSize(1);
    assertThat(files()).contains("0".repeat(20) + ".log");
    replica.finishCheckpoints();
    assertThat(files()).doesNotContain("0".repeat(20) + ".log");
  }

  @Test
  void aReplicaThatRestartsAfterAnyCommandStillSwaps() {
    for (Command command : List.of(FIRST, SECOND, SWAP)) {
      assertThat(group.commit(command)).isEqualTo(DONE);
      group.restart(0, true);
      group.restart(0, false);
    }

    assertThat(group.records()).containsExactly("2:a=3");
  }

  @Test
  void aNewTermASilentLeaderOrADiscardClosesTheRewrite() throws IOException {
    List<String> before = files();
    List<Runnable> causes =
        List.of(
            () -> group.term++,
            () -> group.nowMillis += 30_001,
            () -> group.commit(new DiscardRewrite()));
    for (Runnable cause : causes) {
      group.commit(FIRST);
      group.commit(SECOND);
      assertThat(replica.state.isRewriting()).isTrue();

      cause.run();
      group.commit(new Command.ExpireProducers(0));

      assertThat(replica.state.isRewriting()).isFalse();
      assertThat(files()).isEqualTo(before);
      assertRejected(SWAP, "the rewrite is not open");
    }
  }

  @Test
  void aMissingOrRepeatedChunkClosesTheRewrite() {
    assertRejected(SECOND, "no open rewrite ends at position 20");

    group.commit(FIRST);
    group.commit(SECOND);
    assertRejected(SECOND, "no open rewrite ends at position 20");
  }

  @Test
  void aSwapNeedsAllBytesUnchangedAndARangeWithinTheLog() {
    group.commit(FIRST);
    assertRejected(swap(2, FIRST.bytes()), "the rewrite is incomplete or corrupt");

    group.commit(new RewriteChunk(ID, 0, 0, Filler.of(0, 2, 9)));
    assertRejected(SWAP, "the rewrite is incomplete or corrupt");

    group.commit(new RewriteChunk(ID, 0, 0, Filler.of(0, 4, 1)));
    assertRejected(swap(4, Filler.of(0, 4, 1)), "the rewrite reaches past the end offset");
    assertRejected(
        new PassDone(ID, 4, PassDone.NONE, 0, false), "the clean offset is past the end offset");
  }

  @Test
  void aPassThatWasPlannedBeforeAnotherRewriteChangesNothing() throws IOException {
    PassPlan outdated = group.plan();
    List.of(FIRST, SECOND, SWAP).forEach(group::commit);
    var fingerprint = replica.fingerprint();

    assertThatThrownBy(() -> group.run(outdated))
        .hasMessage("the partition was rewritten after the leader read it");

    assertThat(replica.fingerprint()).isEqualTo(fingerprint);
  }

  @Test
  void aTrimIntoTheRangeRejectsTheSwap() {
    List.of(FIRST, SECOND, new Command.TrimBefore(ID, 1)).forEach(group::commit);

    assertThat(group.commit(SWAP))
        .isEqualTo(new Outcome.Invalid("the partition was trimmed after the leader read it"));
    assertThat(group.records()).containsExactly("1:a=2", "2:a=3");
  }

  @Test
  void aDroppedPartitionLosesItsRewriteAndItsProgress() throws IOException {
    group.compact();
    group.commit(FIRST);

    group.commit(new Command.DropPartition(ID));

    assertThat(replica.state.isRewriting()).isFalse();
    assertThat(group.progress()).isEqualTo(CompactionProgress.NONE);
    assertThat(group.commit(SECOND)).isEqualTo(new Outcome.UnknownPartition());
  }

  @Test
  void theProgressRowStaysSmallAndNeverReleasesATombstoneEarly() {
    long startMillis = group.nowMillis;
    group.appendSegment(Collections.nCopies(200, "a").toArray(String[]::new));
    for (int offset = 0; offset < 200; offset++) {
      group.nowMillis = startMillis + offset;
      group.commit(new PassDone(ID, offset + 1, offset, 0, false));
    }

    var ranges = group.progress().tombstones();
    assertThat(ranges).hasSize(32);
    assertThat(ranges.getFirst().passMillis()).isEqualTo(startMillis);
    long next = 0;
    for (CompactionProgress.Tombstones range : ranges) {
      assertThat(range.fromOffset()).isEqualTo(next);
      assertThat(range.passMillis()).isEqualTo(startMillis + range.toOffset() - 1);
      assertThat(range.toOffset() - range.fromOffset()).isLessThanOrEqualTo(200 / 15);
      next = range.toOffset();
    }
    assertThat(next).isEqualTo(200);
  }

  private void assertRejected(Command command, String why) {
    assertThat(group.commit(command)).isEqualTo(new Outcome.Invalid(why));
    assertThat(replica.state.isRewriting()).isFalse();
    assertThat(group.records()).containsExactly("0:a=1", "1:a=2", "2:a=3");
  }

  private static SwapSegments swap(long toOffset, ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate());
    return new SwapSegments(ID, 0, toOffset, (int) crc.getValue(), 1, 1, new Expected(0, 0, false));
  }

  private List<String> files() throws IOException {
    try (var files = Files.walk(directory.resolve("replica-0/partitions"))) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }
}

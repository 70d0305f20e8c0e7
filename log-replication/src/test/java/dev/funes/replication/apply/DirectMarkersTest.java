package dev.funes.replication.apply;

import static dev.funes.replication.apply.SlotCommands.abort;
import static dev.funes.replication.apply.SlotCommands.commit;
import static dev.funes.replication.apply.SlotCommands.open;
import static dev.funes.replication.apply.SlotCommands.plain;
import static dev.funes.replication.apply.SlotCommands.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.replication.command.Command.PutPartition;
import dev.funes.replication.command.CompactionCommand.Expected;
import dev.funes.replication.command.CompactionCommand.SwapSegments;
import dev.funes.replication.command.TestCommands;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Direct batches are written before the markers ahead of them, and must leave room for those. */
class DirectMarkersTest {
  private static final PartitionId P = new PartitionId(1, 0);
  private static final long A = 7;

  private DirectPair pair;

  @BeforeEach
  void createPartition(@TempDir Path directory) throws IOException {
    pair = new DirectPair(directory, 1);
    pair.submit(new PutPartition(P, "orders", TestCommands.SMALL));
    pair.applyAll();
  }

  @AfterEach
  void close() {
    pair.close();
  }

  @Test
  void transactionalBatchesStayDirectAroundOpensAndMarkers() throws IOException {
    assertThat(pair.submit(open(P, A, 0, 1), write(P, A, 0, 0, "a"))).isTrue();
    pair.applyAll();

    assertThat(pair.submit(plain(P, "b"))).isTrue();
    assertThat(pair.submit(commit(P, A, 1, 1), plain(P, "c"))).isFalse();
    assertThat(pair.submit(open(P, A, 1, 2), write(P, A, 1, 0, "d"))).isTrue();
    pair.applyAll();
    pair.submit(commit(P, A, 2, 2));

    assertCommitted("a", "b", "c", "d");
  }

  @Test
  void nothingIsDirectBehindACloseThatMayOrMayNotWriteAMarker() throws IOException {
    pair.submit(open(P, A, 0, 1), write(P, A, 0, 0, "aborted"));
    pair.submit(abort(P, A, 1, 1));

    assertThat(pair.submit(plain(P, "a"))).isFalse();
    assertCommitted("a");
    assertThat(pair.submit(plain(P, "b"))).isTrue();
    assertCommitted("a", "b");
  }

  @Test
  void aRepeatedCloseRejectsTheDirectBatchesBehindIt() throws IOException {
    pair.submit(open(P, A, 0, 1), write(P, A, 0, 0, "a"));
    pair.applyAll();

    pair.submit(commit(P, A, 1, 1), commit(P, A, 1, 1));
    pair.submit(plain(P, "rejected"));
    assertCommitted("a");
    pair.submit(plain(P, "b"));
    assertCommitted("a", "b");
  }

  @Test
  void aLateDirectBatchLeavesTheMarkerIntact() throws IOException {
    pair.submit(open(P, A, 0, 1), write(P, A, 0, 0, "a"));
    pair.applyAll();

    pair.submit(commit(P, A, 1, 1));
    assertThat(pair.submit(write(P, A, 0, 1, "late"))).isTrue();

    assertCommitted("a");
    pair.crashFollower();
    assertCommitted("a");
  }

  @Test
  void nothingIsDirectBehindASwapOfTheLastSegment() throws IOException {
    assertThat(pair.submit(swap(false), plain(P, "a"))).isTrue();
    pair.submit(swap(true));

    assertThat(pair.submit(plain(P, "b"))).isFalse();
  }

  private static SwapSegments swap(boolean reachesEnd) {
    return new SwapSegments(P, 0, 1, 0, 0, 0, new Expected(0, 0, reachesEnd));
  }

  private void assertCommitted(String... values) throws IOException {
    pair.applyAll();
    assertThat(pair.leader.log(P).stableOffset()).isEqualTo(pair.leader.log(P).endOffset());
    assertThat(CommittedReads.all(pair.leader, P)).containsExactly(values);
    assertThat(pair.follower.fingerprint()).isEqualTo(pair.leader.fingerprint());
  }
}

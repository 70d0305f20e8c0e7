package dev.funes.replication.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.TermIndexed;
import dev.funes.replication.disk.DiskReserve;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the ordering and cancellation of copies. */
class CheckpointCopiesTest {

  private static final NodeId LEADER = new NodeId(1);
  private static final TermIndexed FIRST = new TermIndexed(1, 53);
  private static final TermIndexed SECOND = new TermIndexed(1, 59);

  private final CatchUp catchUp = catchUp();
  private final CheckpointCopies copies = new CheckpointCopies(new RaftGroupId(1), catchUp);

  private static CatchUp unconnected() {
    DiskReserve.State roomy = new DiskReserve.State(Long.MAX_VALUE, 1_000, false);
    return new CatchUp(1 << 30, (_, _) -> {}, () -> roomy);
  }

  private static CatchUp catchUp() {
    CatchUp catchUp = unconnected();
    catchUp.readFrom(new LocalCheckpoints(_ -> null));
    return catchUp;
  }

  @AfterEach
  void close() {
    copies.close();
  }

  private @Nullable TermIndexed copy(TermIndexed made) throws Exception {
    return copies.start(LEADER, (_, _) -> made).get(20, TimeUnit.SECONDS);
  }

  @Test
  void aCopyWaitsUntilTheStartingNodeIsConnected() throws Exception {
    CatchUp starting = unconnected();
    try (var early = new CheckpointCopies(new RaftGroupId(2), starting)) {
      var copy = early.start(LEADER, (_, _) -> FIRST);
      assertThatThrownBy(() -> copy.get(300, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);

      starting.readFrom(new LocalCheckpoints(_ -> null));

      assertThat(copy.get(20, TimeUnit.SECONDS)).isEqualTo(FIRST);
    }
  }

  @Test
  void closingEndsTheWaitForTheConnection() {
    var early = new CheckpointCopies(new RaftGroupId(2), unconnected());
    var copy = early.start(LEADER, (_, _) -> FIRST);

    early.close();

    assertThat(copy).isCompletedExceptionally();
  }

  @Test
  void aCopyWaitsUntilThePreviousOneIsInstalled() throws Exception {
    assertThat(copy(FIRST)).isEqualTo(FIRST);

    CompletableFuture<@Nullable TermIndexed> second = copies.start(LEADER, (_, _) -> SECOND);
    assertThatThrownBy(() -> second.get(300, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    copies.installed();

    assertThat(second.get(20, TimeUnit.SECONDS)).isEqualTo(SECOND);
  }

  @Test
  void aLeaderChangeCancelsAWaitingCopy() throws Exception {
    copy(FIRST);
    CompletableFuture<@Nullable TermIndexed> second = copies.start(LEADER, (_, _) -> SECOND);

    copies.leaderChanged(new NodeId(2));

    assertThatThrownBy(() -> second.get(20, TimeUnit.SECONDS))
        .hasCauseInstanceOf(IOException.class)
        .hasMessageContaining("is no longer the leader");
    await().atMost(20, TimeUnit.SECONDS).until(catchUp::totals, new CatchUp.Totals(1, 1)::equals);
  }

  @Test
  void noInstallIsAwaitedIfTheLeaderHadNoUsableCheckpoint() throws Exception {
    assertThat(copies.start(LEADER, (_, _) -> null).get(20, TimeUnit.SECONDS)).isNull();

    assertThat(copy(SECOND)).isEqualTo(SECOND);
  }
}

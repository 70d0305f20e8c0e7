package dev.funes.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.BrokerError;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.OffsetCommit;
import dev.funes.broker.OffsetCommitter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CommitPipelineTest {
  private final CommitPipeline pipeline = new CommitPipeline();
  private final List<String> written = new ArrayList<>();
  private final ArrayDeque<CompletableFuture<Map<NamedPartition, BrokerError>>> inFlight =
      new ArrayDeque<>();

  @Test
  void commitsThatArriveDuringAWriteShareTheNextAndTheLastOffsetWins() {
    var first = commit(1, 0, 1, "");
    var later = List.of(commit(1, 0, 9, ""), commit(1, 1, 4, ""), commit(1, 0, 3, ""));
    assertThat(pipeline.hasCapacity()).isTrue();

    inFlight.remove().complete(Map.of());
    assertThat(first).isCompleted();
    assertThat(later).noneMatch(CompletableFuture::isDone);
    var last = commit(1, 0, 5, "");

    inFlight.remove().completeExceptionally(new IllegalStateException());
    assertThat(later).allMatch(CompletableFuture::isCompletedExceptionally);
    finishWrites();
    assertThat(last).isCompleted();
    assertThat(written).containsExactly("[1]", "[3, 4]", "[5]");
  }

  @Test
  void anotherEpochAndAnInvalidOffsetAreWrittenSeparatelyAndInOrder() {
    var all =
        List.of(
            commit(1, 0, 1, ""),
            commit(1, 0, 2, ""),
            commit(2, 0, 3, ""),
            commit(2, 0, 4, "x".repeat(5_000)),
            commit(2, 0, 5, ""));
    assertThat(pipeline.hasCapacity()).isFalse();

    finishWrites();
    assertThat(all).allMatch(CompletableFuture::isDone);
    assertThat(written).containsExactly("[1]", "[2]", "[3]", "[4]", "[5]");
  }

  @Test
  void aSharedWriteHasAtMostAThousandPartitions() {
    for (int partition = 0; partition <= 1_001; partition++) {
      var _ = commit(1, partition, partition, "");
    }
    finishWrites();
    assertThat(written).hasSize(3).endsWith("[1001]");
  }

  private void finishWrites() {
    while (!inFlight.isEmpty()) {
      assertThat(inFlight).hasSize(1);
      inFlight.remove().complete(Map.of());
    }
  }

  private CompletableFuture<Map<NamedPartition, BrokerError>> commit(
      int epoch, int partition, long offset, String metadata) {
    return pipeline.add(
        new CommitPipeline.Source("g", new OffsetCommitter("m", "", epoch)),
        List.of(OffsetCommitHandler.offset("t", partition, offset, -1, metadata)),
        offsets -> {
          written.add(offsets.stream().map(OffsetCommit::offset).toList().toString());
          inFlight.add(new CompletableFuture<>());
          return inFlight.getLast();
        });
  }
}

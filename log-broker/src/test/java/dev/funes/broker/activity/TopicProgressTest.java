package dev.funes.broker.activity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.proto.v1.LagSample;
import dev.funes.proto.v1.PartitionsSample;
import dev.funes.proto.v1.SparsePartition;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The record at offset n has the timestamp 1,000 + n. */
final class TopicProgressTest {
  private final List<OffsetQuery> asked = new ArrayList<>();
  private final UnreadTimestamps timestamps = new UnreadTimestamps(this::lookUp);
  private final TopicProgress progress = new TopicProgress(1, 1);
  private boolean corrupt;
  private long unreadRecords;
  private int round;

  @Test
  void aStoppedGroupIsLookedUpOnce() {
    commit(true, 4, 10, 99);

    for (int end = 10; end < 15; end++) {
      LagSample lag = sample(0, end, 10, 10);
      assertThat(lag.getLagRecords()).isEqualTo(end - 4);
      assertThat(lag.getOldestUnreadMillis()).isEqualTo(1_004);
    }

    assertThat(asked).containsExactly(OffsetQuery.atOffset("orders", 0, 4));
    assertThat(progress.isSettled(round)).isTrue();
  }

  @Test
  void trimmedRecordsAreNotLag() {
    commit(true, 4);

    LagSample lag = sample(8, 10);

    assertThat(lag.getLagRecords()).isEqualTo(2);
    assertThat(lag.getOldestUnreadMillis()).isEqualTo(1_008);
    assertThat(sample(10, 10).hasOldestUnreadMillis()).isFalse();
  }

  @Test
  void gapsAreCountedByTheLeaderOncePerChange() {
    commit(true, 4);
    unreadRecords = 3;
    assertThat(sparseSample(20, 15).getLagRecords()).isEqualTo(3);
    assertThat(sparseSample(20, 15).getOldestUnreadMillis()).isEqualTo(1_004);

    unreadRecords = 1; // Compaction has removed two.
    assertThat(sparseSample(20, 13).getLagRecords()).isEqualTo(1);

    commit(true, 19); // Only a marker follows.
    unreadRecords = 0;
    assertThat(sparseSample(20, 13).getLagRecords()).isZero();
    assertThat(sparseSample(20, 13).hasOldestUnreadMillis()).isFalse();
    assertThat(asked).hasSize(3).endsWith(OffsetQuery.unread("orders", 0, 19, 20));
  }

  @Test
  void withoutACountTheLagIsAnUpperBound() {
    commit(true, 4);
    unreadRecords = 3;
    assertThat(sparseSample(20, 15).getLagRecords()).isEqualTo(3);

    corrupt = true;
    assertThat(sparseSample(22, 16).getLagRecords()).isEqualTo(5);
    commit(false, 0);
    assertThat(sparseSample(22, 16).getLagRecords()).isEqualTo(16);
  }

  @Test
  void lagIsUnknownWithoutTheEndOffset() {
    commit(true, 4);

    progress.measure(new PartitionTable(Samples.PLACEMENT, Map.of(), Map.of()), 1);

    assertThat(progress.sample(1).hasLagRecords()).isFalse();
  }

  @Test
  void lookupsAreLimitedPerRoundAndReachEveryPartition() {
    long[] ends = LongStream.generate(() -> 100).limit(600).toArray();
    long[] committed = LongStream.generate(() -> 50).limit(600).toArray();
    commit(true, committed);

    sample(0, ends);
    assertThat(asked).hasSize(UnreadTimestamps.LOOKUPS_MAX);
    for (int i = 0; i < 5; i++) {
      sample(0, ends);
    }

    assertThat(asked).hasSize(600).doesNotHaveDuplicates();
  }

  @Test
  void aFailedLookupIsRepeatedLessAndLessOften() {
    corrupt = true;
    commit(true, 4);

    for (int i = 0; i < 100; i++) {
      assertThat(sample(0, 10).hasOldestUnreadMillis()).isFalse();
    }

    assertThat(asked).hasSizeBetween(3, 10);
  }

  @Test
  void theRateCountsCommitsButNotResets() {
    commit(true, 1_000);
    assertThat(sample(0, 9_000).hasRecordsPerSecond()).isFalse();
    commit(true, 1_020);
    assertThat(sample(0, 9_000).getRecordsPerSecond()).isEqualTo(10);
    commit(false, 9_000);
    assertThat(sample(0, 9_000).getRecordsPerSecond()).isEqualTo(5);

    for (int i = 0; i < 3; i++) {
      sample(0, 9_000);
    }

    assertThat(sample(0, 9_000).getRecordsPerSecond()).isZero();
  }

  private void commit(boolean consumed, long... offsets) {
    progress.update(
        IntStream.range(0, offsets.length)
            .mapToObj(i -> new GroupOffset(1, i, new CommittedOffset(offsets[i], -1, "", 0)))
            .toList(),
        consumed,
        round + 1);
  }

  private LagSample sample(long start, long... ends) {
    return sample(Samples.partitions(round, start, ends));
  }

  /** One partition with an open transaction at its stable offset. */
  private LagSample sparseSample(long stable, long stored) {
    PartitionsSample dense = Samples.partitions(round, 0, stable + 100);
    SparsePartition sparse =
        SparsePartition.newBuilder().setStableOffset(stable).setStoredRecords(stored).build();
    return sample(
        dense.toBuilder()
            .putTopics(1, dense.getTopicsOrThrow(1).toBuilder().putSparse(0, sparse).build())
            .build());
  }

  private LagSample sample(PartitionsSample partitions) {
    round++;
    PartitionTable table = new PartitionTable(Samples.PLACEMENT, Map.of(1, partitions), Map.of());
    List<PartitionLag> wanted = progress.measure(table, round);
    timestamps.lookUp(Samples.VIEW, wanted.isEmpty() ? List.of() : List.of(wanted));
    return progress.sample(round);
  }

  private CompletableFuture<List<OffsetResult>> lookUp(List<OffsetQuery> queries) {
    asked.addAll(queries);
    return CompletableFuture.completedFuture(queries.stream().map(this::result).toList());
  }

  private OffsetResult result(OffsetQuery query) {
    if (query.position() instanceof OffsetQuery.Unread(long from, long _)) {
      return corrupt
          ? new OffsetResult.Failed(BrokerErrors.unavailable("corrupt"))
          : new OffsetResult.Found(
              from, OptionalLong.of(1_000 + from), OptionalLong.of(unreadRecords));
    }
    long offset = ((OffsetQuery.AtOffset) query.position()).offset();
    return corrupt
        ? new OffsetResult.Failed(BrokerErrors.unavailable("corrupt"))
        : new OffsetResult.Found(offset, OptionalLong.of(1_000 + offset));
  }
}

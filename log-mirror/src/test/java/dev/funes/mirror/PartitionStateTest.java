package dev.funes.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.MirrorInfos;
import dev.funes.client.TopicPartition;
import dev.funes.mirror.KafkaSource.Extent;
import org.junit.jupiter.api.Test;

class PartitionStateTest {
  private static final long MIRROR_START = 10;

  @Test
  void anEmptyCopyStartsWhereItsMirrorDoes() {
    PartitionState state = state(0, 0, new Extent(10, 30, 30));

    assertThat(state.next()).isEqualTo(MIRROR_START);
    assertThat(state.lag()).isEqualTo(20);
    assertThat(state.problem(false)).isNull();
  }

  @Test
  void theLagIncludesOpenTransactions() {
    assertThat(state(10, 20, new Extent(10, 20, 25)).lag()).isEqualTo(5);
  }

  @Test
  void aSourceThatEndsBeforeTheCopyWasTruncated() {
    assertThat(state(10, 20, new Extent(10, 20, 20)).defect()).isNull();

    PartitionState state = state(10, 20, new Extent(10, 19, 19));
    assertThat(state.problem(true)).contains("truncated", "offset 19", "copy at 20");
    assertThat(state.lag()).isZero();
  }

  @Test
  void aGapAfterCopiedRecordsStopsTheCopyUnlessItIsAccepted() {
    assertThat(state(10, 20, new Extent(20, 30, 30)).problem(false)).isNull();

    PartitionState state = state(10, 20, new Extent(21, 30, 30));
    assertThat(state.problem(false)).contains("offsets 20 to 20");
    assertThat(state.problem(true)).isNull();
  }

  @Test
  void recordsDeletedOnlyFromTheCopyAreADefectButDoNotStopIt() {
    PartitionState state = state(15, 20, new Extent(10, 20, 20));

    assertThat(state.problem(false)).isNull();
    assertThat(state.defect()).contains("offsets 10 to 14 were deleted only here");
  }

  @Test
  void aMissingSourceCannotBeSkipped() {
    assertThat(state(10, 20, null).problem(true)).isEqualTo(PartitionState.OFFLINE);
  }

  @Test
  void anEmptyCopyFollowsTheStartOfItsSource() {
    assertThat(state(0, 0, new Extent(25, 30, 30)).problem(false)).isNull();
    assertThat(state(20, 20, new Extent(25, 30, 30)).problem(false)).isNull();
  }

  @Test
  void purgedRepartitionRecordsArePassedOver() {
    assertThat(state("app-counts-repartition", 10, 20, new Extent(25, 30, 30)).problem(false))
        .isNull();
  }

  private static PartitionState state(long start, long end, Extent source) {
    return state("orders", start, end, source);
  }

  private static PartitionState state(String topic, long start, long end, Extent source) {
    return new PartitionState(
        MirrorInfos.startingAt(MIRROR_START),
        new TopicPartition(topic, 0),
        /* compacted= */ false,
        start,
        end,
        source,
        PartitionState.OFFLINE);
  }
}

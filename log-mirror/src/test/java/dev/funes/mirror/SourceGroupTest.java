package dev.funes.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.CommittedOffset;
import dev.funes.client.MirrorInfos;
import dev.funes.client.TopicPartition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.Test;

class SourceGroupTest {
  private static final TopicPartition COPIED = new TopicPartition("orders", 0);

  @Test
  void anOffsetKeepsItsMetadataButNotTheSourcesLeaderEpoch() {
    assertThat(copy(COPIED, new OffsetAndMetadata(40, Optional.of(7), "note")))
        .containsExactly(new CommittedOffset(COPIED, 40, null, "note", 0));
  }

  @Test
  void anOffsetNeverPassesTheEndOfTheCopy() {
    assertThat(copy(COPIED, new OffsetAndMetadata(101)))
        .containsExactly(CommittedOffset.of(COPIED, 100));
  }

  @Test
  void partitionsWithoutACopyOrAnOffsetAreLeftOut() {
    assertThat(copy(new TopicPartition("other", 0), new OffsetAndMetadata(1))).isEmpty();
    assertThat(copy(COPIED, null)).isEmpty();
  }

  @Test
  void aShareGroupHasNotStartedInAPartitionThatWasAddedAfterItRan() {
    var added = new TopicPartition("orders", 1);

    SourceGroup group =
        SourceGroup.ofStartOffsets(
            new GroupListing("workers", Optional.empty(), "", Optional.empty()),
            Map.of(
                KafkaSource.toKafka(COPIED),
                new SharePartitionOffsetInfo(40, Optional.empty(), Optional.of(60L))),
            PartitionState.byPartition(
                List.of(state(COPIED), state(added), state(new TopicPartition("other", 0)))));

    assertThat(group.offsets()).containsOnlyKeys(COPIED);
    assertThat(group.unstarted()).containsExactly(added);
  }

  private static PartitionState state(TopicPartition partition) {
    return new PartitionState(
        MirrorInfos.startingAt(0),
        partition,
        /* compacted= */ false,
        0,
        100,
        new KafkaSource.Extent(0, 100, 100),
        PartitionState.OFFLINE);
  }

  private static List<CommittedOffset> copy(TopicPartition partition, OffsetAndMetadata offset) {
    var listing = new GroupListing("billing", Optional.empty(), "", Optional.empty());
    return SourceGroup.ofCommitted(
            listing,
            Collections.singletonMap(KafkaSource.toKafka(partition), offset),
            Set.of(COPIED))
        .within(_ -> 100);
  }
}

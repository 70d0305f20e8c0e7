package dev.funes.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.CommittedOffset;
import dev.funes.client.TopicPartition;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.GroupListing;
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

  private static List<CommittedOffset> copy(TopicPartition partition, OffsetAndMetadata offset) {
    var listing = new GroupListing("billing", Optional.empty(), "", Optional.empty());
    return SourceGroup.ofCommitted(
            listing,
            Collections.singletonMap(KafkaSource.toKafka(partition), offset),
            Set.of(COPIED))
        .within(_ -> 100);
  }
}

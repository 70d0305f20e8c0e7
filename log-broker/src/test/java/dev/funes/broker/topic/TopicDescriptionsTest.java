package dev.funes.broker.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.DescribeTopicResponse;
import dev.funes.proto.v1.Partition;
import org.junit.jupiter.api.Test;

class TopicDescriptionsTest {
  @Test
  void learnsOfCompactionFromTheNodeWithTheReplica() {
    var own = DescribeTopicResponse.newBuilder().addPartitions(Partition.getDefaultInstance());
    var leader =
        DescribeTopicResponse.newBuilder()
            .addPartitions(Partition.newBuilder().setEndOffset(7).setCompacted(true));

    TopicDescriptions.fill(own, leader.build());

    assertThat(own.getPartitions(0).getCompacted()).isTrue();
  }

  @Test
  void ignoresPartitionsThatOnlyTheOtherNodeKnows() {
    var own = DescribeTopicResponse.newBuilder().addPartitions(Partition.getDefaultInstance());
    var newer =
        DescribeTopicResponse.newBuilder()
            .addPartitions(Partition.newBuilder().setEndOffset(7))
            .addPartitions(Partition.newBuilder().setPartition(1).setEndOffset(0));

    TopicDescriptions.fill(own, newer.build());

    assertThat(own.getPartitionsList()).extracting(Partition::getEndOffset).containsExactly(7L);
  }
}

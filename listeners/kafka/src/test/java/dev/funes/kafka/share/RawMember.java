package dev.funes.kafka.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.kafka.KafkaSocket;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** A member of a share group that reads one partition, with control over every request. */
final class RawMember implements AutoCloseable {
  final KafkaSocket socket;
  private final String group;
  private final String id = Uuid.randomUuid().toString();
  private final Uuid topicId;
  private int epoch;

  RawMember(KafkaSocket socket, String group, String topic) {
    this.socket = socket;
    this.group = group;
    var joined = heartbeat(0, List.of(topic));
    assertThat(Errors.forCode(joined.errorCode())).isEqualTo(Errors.NONE);
    this.topicId = joined.assignment().topicPartitions().getFirst().topicId();
  }

  static AcknowledgementBatch batch(long first, long last, int... types) {
    return new AcknowledgementBatch()
        .setFirstOffset(first)
        .setLastOffset(last)
        .setAcknowledgeTypes(IntStream.of(types).mapToObj(type -> (byte) type).toList());
  }

  static PartitionData partition(ShareFetchResponseData response) {
    assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
    return response.responses().iterator().next().partitions().getFirst();
  }

  /** The acquired ranges, as in {@code 0-4 x1}. */
  static List<String> ranges(ShareFetchResponseData response) {
    return partition(response).acquiredRecords().stream()
        .map(each -> each.firstOffset() + "-" + each.lastOffset() + " x" + each.deliveryCount())
        .toList();
  }

  ShareGroupHeartbeatResponseData heartbeat(int memberEpoch, List<String> topics) {
    return socket.call(
        new ShareGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId(id)
            .setMemberEpoch(memberEpoch)
            .setSubscribedTopicNames(topics),
        1,
        new ShareGroupHeartbeatResponseData());
  }

  ShareFetchRequestData request(int sessionEpoch, int records, AcknowledgementBatch... batches) {
    var topic = new ShareFetchRequestData.FetchTopic().setTopicId(topicId);
    topic
        .partitions()
        .add(
            new ShareFetchRequestData.FetchPartition().setAcknowledgementBatches(List.of(batches)));
    var request =
        new ShareFetchRequestData()
            .setGroupId(group)
            .setMemberId(id)
            .setShareSessionEpoch(sessionEpoch)
            .setMaxRecords(records)
            .setMaxWaitMs(20_000);
    request.topics().add(topic);
    return request;
  }

  ShareFetchRequestData next(int records, AcknowledgementBatch... batches) {
    return request(epoch++, records, batches);
  }

  ShareFetchResponseData call(ShareFetchRequestData request) {
    return socket.call(request, 2, new ShareFetchResponseData());
  }

  /** Waits for records, and returns their ranges. */
  List<String> fetch(int records) {
    return ranges(call(next(records)));
  }

  Errors acknowledge(AcknowledgementBatch... batches) {
    PartitionData partition = partition(call(next(0, batches)));
    assertThat(partition.errorCode()).as("the error code of the fetch").isZero();
    return Errors.forCode(partition.acknowledgeErrorCode());
  }

  /** Sends a ShareAcknowledge request without partitions. */
  Errors acknowledgeNothing(int sessionEpoch) {
    var request =
        new ShareAcknowledgeRequestData()
            .setGroupId(group)
            .setMemberId(id)
            .setShareSessionEpoch(sessionEpoch);
    return Errors.forCode(socket.call(request, 2, new ShareAcknowledgeResponseData()).errorCode());
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}

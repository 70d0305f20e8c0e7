package dev.funes.kafka.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.kafka.KafkaSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * Builds and sends the requests of this package, for tests that need more control than a client
 * gives.
 */
public final class Messages {
  static final int PRODUCE_VERSION = 12;
  static final int FETCH_VERSION = 12;
  static final int LIST_OFFSETS_VERSION = 11;

  private Messages() {}

  static SimpleRecord record(long timestamp, String value) {
    return new SimpleRecord(timestamp, value.getBytes(UTF_8));
  }

  static MemoryRecords batch(String... values) {
    return MemoryRecords.withRecords(
        Compression.NONE,
        Arrays.stream(values).map(value -> record(1, value)).toArray(SimpleRecord[]::new));
  }

  /** A batch of one record. */
  static MemoryRecords idempotent(long producerId, int epoch, int sequence) {
    return MemoryRecords.withIdempotentRecords(
        Compression.NONE, producerId, (short) epoch, sequence, record(1, "s" + sequence));
  }

  /** The first batch is for partition 0, the second for partition 1, and so on. */
  public static ProduceRequestData produceRequest(String topic, MemoryRecords... batches) {
    TopicProduceData data = new TopicProduceData().setName(topic);
    for (int i = 0; i < batches.length; i++) {
      data.partitionData().add(new PartitionProduceData().setIndex(i).setRecords(batches[i]));
    }
    ProduceRequestData request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
    request.topicData().add(data);
    return request;
  }

  public static List<PartitionProduceResponse> produced(KafkaSocket socket, int version) {
    return socket
        .receive(new ProduceResponseData(), version)
        .responses()
        .iterator()
        .next()
        .partitionResponses()
        .stream()
        .sorted(Comparator.comparingInt(PartitionProduceResponse::index))
        .toList();
  }

  static PartitionProduceResponse produce(
      KafkaSocket socket, String topic, MemoryRecords... batches) {
    socket.send(produceRequest(topic, batches), PRODUCE_VERSION);
    return produced(socket, PRODUCE_VERSION).getFirst();
  }

  /** The first offset is for partition 0, the second for partition 1, and so on. Does not wait. */
  public static FetchRequestData fetchRequest(
      String topic, int partitionBytesMax, long... offsets) {
    FetchTopic data = new FetchTopic().setTopic(topic);
    for (int i = 0; i < offsets.length; i++) {
      data.partitions()
          .add(
              new FetchPartition()
                  .setPartition(i)
                  .setFetchOffset(offsets[i])
                  .setPartitionMaxBytes(partitionBytesMax));
    }
    return new FetchRequestData().setMinBytes(1).setTopics(List.of(data));
  }

  static List<PartitionData> fetched(KafkaSocket socket, int version) {
    return socket.receive(new FetchResponseData(), version).responses().getFirst().partitions();
  }

  public static List<PartitionData> fetch(KafkaSocket socket, FetchRequestData request) {
    socket.send(request, FETCH_VERSION);
    return fetched(socket, FETCH_VERSION);
  }

  static PartitionData fetch(KafkaSocket socket, String topic, long offset) {
    return fetch(socket, fetchRequest(topic, Integer.MAX_VALUE, offset)).getFirst();
  }

  /** Also verifies the checksums. */
  public static List<String> valuesOf(PartitionData partition) {
    List<String> values = new ArrayList<>();
    for (var batch : FetchResponse.recordsOrFail(partition).batches()) {
      batch.ensureValid();
      batch.forEach(record -> values.add(Utils.utf8(record.value())));
    }
    return values;
  }

  static ListOffsetsPartitionResponse listOffset(
      KafkaSocket socket, String topic, long timestamp, int version) {
    var query =
        new ListOffsetsTopic()
            .setName(topic)
            .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(timestamp)));
    var request = new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(query));
    return socket
        .call(request, version, new ListOffsetsResponseData())
        .topics()
        .getFirst()
        .partitions()
        .getFirst();
  }

  static MemoryRecords concat(MemoryRecords first, MemoryRecords second) {
    ByteBuffer both = ByteBuffer.allocate(first.sizeInBytes() + second.sizeInBytes());
    return MemoryRecords.readableRecords(both.put(first.buffer()).put(second.buffer()).flip());
  }
}

package dev.funes.kafka.transaction;

import static dev.funes.kafka.log.LogFixture.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.kafka.KafkaSocket;
import dev.funes.kafka.log.Messages;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Sends the requests of one transactional producer, in any order and on any connection. */
record RawProducer(String id, long producerId, short epoch) {
  private static final Set<Errors> TRANSIENT =
      Set.of(
          Errors.COORDINATOR_LOAD_IN_PROGRESS,
          Errors.COORDINATOR_NOT_AVAILABLE,
          Errors.CONCURRENT_TRANSACTIONS);

  /** Begins a connection as the Java client and librdkafka do. */
  static ApiVersionsResponseData introduce(KafkaSocket socket) {
    var request =
        new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1");
    return socket.call(request, 3, new ApiVersionsResponseData());
  }

  static RawProducer init(KafkaSocket socket, String id) {
    var response =
        eventually()
            .until(
                () -> socket.call(initRequest(id), 4, new InitProducerIdResponseData()),
                each -> each.errorCode() == 0);
    return new RawProducer(id, response.producerId(), response.producerEpoch());
  }

  static InitProducerIdRequestData initRequest(String id) {
    return new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(600_000);
  }

  /** Repeats a request while it gets an error that every client retries. */
  static Errors retried(Supplier<Errors> request) {
    return eventually().until(request::get, error -> !TRANSIENT.contains(error));
  }

  List<Errors> addPartitions(KafkaSocket socket, int version, String topic, Integer... partitions) {
    var request =
        new AddPartitionsToTxnRequestData()
            .setV3AndBelowTransactionalId(id)
            .setV3AndBelowProducerId(producerId)
            .setV3AndBelowProducerEpoch(epoch);
    request
        .v3AndBelowTopics()
        .add(new AddPartitionsToTxnTopic().setName(topic).setPartitions(List.of(partitions)));
    return eventually()
        .until(
            () ->
                socket
                    .call(request, version, new AddPartitionsToTxnResponseData())
                    .resultsByTopicV3AndBelow()
                    .find(topic)
                    .resultsByPartition()
                    .stream()
                    .map(each -> Errors.forCode(each.partitionErrorCode()))
                    .toList(),
            errors -> !TRANSIENT.contains(errors.getFirst()));
  }

  Errors addGroup(KafkaSocket socket, int version, String group) {
    var request =
        new AddOffsetsToTxnRequestData()
            .setTransactionalId(id)
            .setProducerId(producerId)
            .setProducerEpoch(epoch)
            .setGroupId(group);
    return retried(() ->
        Errors.forCode(
            socket.call(request, version, new AddOffsetsToTxnResponseData()).errorCode()));
  }

  /** Stages an offset for partition 0. */
  Errors stage(KafkaSocket socket, int version, String group, String topic, long offset) {
    var offsets =
        new TxnOffsetCommitRequestTopic()
            .setName(topic)
            .setPartitions(
                List.of(new TxnOffsetCommitRequestPartition().setCommittedOffset(offset)));
    var request =
        new TxnOffsetCommitRequestData()
            .setTransactionalId(id)
            .setProducerId(producerId)
            .setProducerEpoch(epoch)
            .setGroupId(group)
            .setTopics(List.of(offsets));
    return retried(() ->
        Errors.forCode(
            socket
                .call(request, version, new TxnOffsetCommitResponseData())
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .errorCode()));
  }

  /** One record for partition 0. */
  ProduceRequestData produceRequest(String topic, int sequence, String value) {
    MemoryRecords batch =
        MemoryRecords.withTransactionalRecords(
            Compression.NONE,
            producerId,
            epoch,
            sequence,
            new SimpleRecord(1, value.getBytes(UTF_8)));
    return Messages.produceRequest(topic, batch).setTransactionalId(id);
  }

  Errors produce(KafkaSocket socket, int version, String topic, int sequence, String value) {
    socket.send(produceRequest(topic, sequence, value), version);
    return Errors.forCode(Messages.produced(socket, version).getFirst().errorCode());
  }

  EndTxnRequestData endRequest(boolean commit) {
    return new EndTxnRequestData()
        .setTransactionalId(id)
        .setProducerId(producerId)
        .setProducerEpoch(epoch)
        .setCommitted(commit);
  }

  /** Sends EndTxn once. */
  Errors end(KafkaSocket socket, int version, boolean commit) {
    return Errors.forCode(
        socket.call(endRequest(commit), version, new EndTxnResponseData()).errorCode());
  }

  /** Ends the transaction as KIP-890 does, and returns the producer of the next one. */
  RawProducer endRaisingEpoch(KafkaSocket socket, boolean commit) {
    var response =
        eventually()
            .until(
                () -> socket.call(endRequest(commit), 5, new EndTxnResponseData()),
                each -> each.errorCode() == 0);
    return new RawProducer(id, response.producerId(), response.producerEpoch());
  }
}

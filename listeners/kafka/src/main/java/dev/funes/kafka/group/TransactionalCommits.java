package dev.funes.kafka.group;

import static java.util.Objects.requireNonNullElse;

import dev.funes.broker.BrokerError;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.OffsetApi;
import dev.funes.broker.OffsetCommit;
import dev.funes.broker.OffsetCommitter;
import dev.funes.broker.TransactionalProducer;
import dev.funes.kafka.api.KafkaRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** Handles TxnOffsetCommit, which adds offsets to a transaction. */
final class TransactionalCommits {
  /** From this version on, the request also adds the group to the transaction (KIP-890). */
  private static final int ADDS_GROUP_VERSION = 5;

  private final OffsetApi offsets;

  TransactionalCommits(OffsetApi offsets) {
    this.offsets = offsets;
  }

  CompletableFuture<TxnOffsetCommitResponseData> stage(
      KafkaRequest request, TxnOffsetCommitRequestData data) {
    var producer =
        new TransactionalProducer(data.transactionalId(), data.producerId(), data.producerEpoch());
    var committer =
        new OffsetCommitter(
            data.memberId(),
            requireNonNullElse(data.groupInstanceId(), ""),
            data.generationIdOrMemberEpoch(),
            request.commitConnection());
    boolean adds = request.version() >= ADDS_GROUP_VERSION;
    return CoordinatorCalls.call(
        request,
        context ->
            offsets
                .stageEach(context, producer, adds, data.groupId(), committer, requested(data))
                .thenApply(rejected ->
                    response(data, each -> OffsetCommitHandler.partitionError(rejected.get(each)))),
        error -> {
          OffsetCommitHandler.disconnectIfLate(request, error);
          return response(data, _ -> groupError(error));
        });
  }

  /** A Java producer treats most codes as fatal, where it could retry or abort the transaction. */
  private static Errors groupError(BrokerError error) {
    return switch (error.code()) {
      case TRANSACTION_ENDING -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
      case GROUP_RESETTING, UNKNOWN_GROUP -> Errors.ILLEGAL_GENERATION;
      default -> OffsetCommitHandler.groupError(error);
    };
  }

  private static List<OffsetCommit> requested(TxnOffsetCommitRequestData data) {
    List<OffsetCommit> all = new ArrayList<>();
    for (var topic : data.topics()) {
      for (var each : topic.partitions()) {
        all.add(
            OffsetCommitHandler.offset(
                topic.name(),
                each.partitionIndex(),
                each.committedOffset(),
                each.committedLeaderEpoch(),
                each.committedMetadata()));
      }
    }
    return all;
  }

  private static TxnOffsetCommitResponseData response(
      TxnOffsetCommitRequestData data, Function<NamedPartition, Errors> errors) {
    var response = new TxnOffsetCommitResponseData();
    for (var topic : data.topics()) {
      List<TxnOffsetCommitResponsePartition> partitions =
          topic.partitions().stream()
              .map(each -> new NamedPartition(topic.name(), each.partitionIndex()))
              .map(each ->
                  new TxnOffsetCommitResponsePartition()
                      .setPartitionIndex(each.partition())
                      .setErrorCode(errors.apply(each).code()))
              .toList();
      response
          .topics()
          .add(new TxnOffsetCommitResponseTopic().setName(topic.name()).setPartitions(partitions));
    }
    return response;
  }
}

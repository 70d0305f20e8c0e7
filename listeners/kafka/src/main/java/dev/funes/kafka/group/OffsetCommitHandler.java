package dev.funes.kafka.group;

import static java.util.Objects.requireNonNullElse;

import dev.funes.broker.BrokerError;
import dev.funes.broker.CommitConnection;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.OffsetApi;
import dev.funes.broker.OffsetCommit;
import dev.funes.broker.OffsetCommitter;
import dev.funes.kafka.api.KafkaErrors;
import dev.funes.kafka.api.KafkaRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Handles OffsetCommit. */
final class OffsetCommitHandler {
  private final OffsetApi offsets;

  OffsetCommitHandler(OffsetApi offsets) {
    this.offsets = offsets;
  }

  CompletableFuture<OffsetCommitResponseData> commit(
      KafkaRequest request, OffsetCommitRequestData data) {
    OffsetCommitter committer =
        new OffsetCommitter(
            data.memberId(),
            requireNonNullElse(data.groupInstanceId(), ""),
            data.generationIdOrMemberEpoch(),
            RoundTrips.connectionOf(request));
    CommitPipeline pipeline = CommitPipeline.of(request);
    var source = new CommitPipeline.Source(data.groupId(), committer);
    CompletableFuture<OffsetCommitResponseData> response =
        CoordinatorCalls.call(
            request,
            context ->
                pipeline
                    .add(
                        source,
                        requested(data),
                        merged -> offsets.commitEach(context, data.groupId(), committer, merged))
                    .thenApply(rejected ->
                        response(data, partition -> partitionError(rejected.get(partition)))),
            error -> {
              disconnectIfLate(request, error);
              return response(data, _ -> groupError(error));
            });
    if (pipeline.hasCapacity()) {
      request.proceedWithSameApi();
    }
    return response;
  }

  /**
   * A client that still waits on the connection repeats the commit on a new one. An error code
   * would not make every client reconnect.
   */
  static void disconnectIfLate(KafkaRequest request, BrokerError error) {
    if (error.code() == ErrorCode.RETRY && error.field().equals(CommitConnection.RECONNECT_FIELD)) {
      request.disconnect(error.message());
    }
  }

  /** The error of every partition when the whole commit fails. */
  static Errors groupError(BrokerError error) {
    return switch (error.code()) {
      case GROUP_NOT_EMPTY -> Errors.UNKNOWN_MEMBER_ID;
      case LIMIT_EXCEEDED -> Errors.INVALID_COMMIT_OFFSET_SIZE;
      default -> KafkaErrors.ofGroup(error);
    };
  }

  static Errors partitionError(@Nullable BrokerError error) {
    if (error == null) {
      return Errors.NONE;
    }
    if (error.code() == ErrorCode.NOT_OWNER) {
      // Before a revocation, the Java consumer retries STALE_MEMBER_EPOCH until its rebalance
      // timeout, so that error is only for commits that a newer epoch would make valid.
      return error.field().equals(OffsetCommitter.STALE_FIELD)
          ? Errors.STALE_MEMBER_EPOCH
          : Errors.UNKNOWN_MEMBER_ID;
    }
    return error.field().equals("metadata")
        ? Errors.OFFSET_METADATA_TOO_LARGE
        : KafkaErrors.of(error.code());
  }

  static OffsetCommit offset(
      String topic, int partition, long offset, int leaderEpoch, @Nullable String metadata) {
    return new OffsetCommit(
        topic,
        partition,
        offset,
        Math.max(OffsetCommit.EPOCH_UNKNOWN, leaderEpoch),
        requireNonNullElse(metadata, ""),
        0);
  }

  private static List<OffsetCommit> requested(OffsetCommitRequestData data) {
    List<OffsetCommit> all = new ArrayList<>();
    for (var topic : data.topics()) {
      for (var partition : topic.partitions()) {
        all.add(
            offset(
                topic.name(),
                partition.partitionIndex(),
                partition.committedOffset(),
                partition.committedLeaderEpoch(),
                partition.committedMetadata()));
      }
    }
    return all;
  }

  private static OffsetCommitResponseData response(
      OffsetCommitRequestData data, Function<NamedPartition, Errors> errors) {
    OffsetCommitResponseData response = new OffsetCommitResponseData();
    for (var topic : data.topics()) {
      OffsetCommitResponseTopic result = new OffsetCommitResponseTopic().setName(topic.name());
      for (var partition : topic.partitions()) {
        Errors error = errors.apply(new NamedPartition(topic.name(), partition.partitionIndex()));
        result
            .partitions()
            .add(
                new OffsetCommitResponsePartition()
                    .setPartitionIndex(partition.partitionIndex())
                    .setErrorCode(error.code()));
      }
      response.topics().add(result);
    }
    return response;
  }
}

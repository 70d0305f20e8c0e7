package dev.funes.server.grpc.peer;

import com.google.protobuf.ByteString;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ClusterApi;
import dev.funes.cluster.PartitionId;
import dev.funes.log.BatchCorruption;
import dev.funes.log.PartitionLog;
import dev.funes.log.UnmappedRead;
import dev.funes.proto.v1.ReadStoredBatchesRequest;
import dev.funes.proto.v1.ReadStoredBatchesResponse;
import dev.funes.proto.v1.ScrubServiceGrpc;
import dev.funes.proto.v1.StartScrubRequest;
import dev.funes.proto.v1.StartScrubResponse;
import dev.funes.replication.node.Replica;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** Starts scrubs, and serves stored batches to nodes that repair their segments. */
public final class ScrubService extends ScrubServiceGrpc.ScrubServiceImplBase {

  private static final int BYTES_MAX = 1 << 20;

  private final Replica replica;
  private final ClusterApi cluster;
  private final UnaryResponder unary;

  public ScrubService(Replica replica, ClusterApi cluster, UnaryResponder unary) {
    this.replica = replica;
    this.cluster = cluster;
    this.unary = unary;
  }

  @Override
  public void startScrub(StartScrubRequest request, StreamObserver<StartScrubResponse> responses) {
    unary.call(responses, false, context -> cluster.startScrub(context, request));
  }

  @Override
  public void readStoredBatches(
      ReadStoredBatchesRequest request, StreamObserver<ReadStoredBatchesResponse> responses) {
    unary.respond(responses, () -> CompletableFuture.completedFuture(read(request)));
  }

  private ReadStoredBatchesResponse read(ReadStoredBatchesRequest request) {
    if (request.getTopicId() < 0 || request.getPartition() < 0 || request.getOffset() < 0) {
      throw new BrokerException(
          BrokerErrors.invalid("offset", "topic_id, partition and offset must be 0 or more"));
    }
    PartitionId id = new PartitionId(request.getTopicId(), request.getPartition());
    PartitionLog log = replica.log(id);
    if (log == null) {
      throw new BrokerException(BrokerErrors.unavailable("no replica of the partition"));
    }
    try {
      return read(request, id, log);
    } catch (IllegalStateException _) {
      UnmappedRead.recover();
      throw new BrokerException(BrokerErrors.unavailable("the segment was deleted"));
    }
  }

  private ReadStoredBatchesResponse read(
      ReadStoredBatchesRequest request, PartitionId id, PartitionLog log) {
    int bytes = Math.clamp(request.getBytesMax(), 1, BYTES_MAX);
    return switch (log.stored(request.getOffset(), bytes)) {
      case PartitionLog.Fetch.Batches read
          when read.location().generation() != request.getGeneration() ->
          throw new BrokerException(
              BrokerErrors.unavailable(
                  "the segment has generation %d, not %d: only one of the replicas has applied its compaction so far"
                      .formatted(read.location().generation(), request.getGeneration())));
      case PartitionLog.Fetch.Batches(long first, ByteBuffer batches, long _, var _)
          when first == request.getOffset() ->
          ReadStoredBatchesResponse.newBuilder().setBatches(ByteString.copyFrom(batches)).build();
      case PartitionLog.Fetch.Batches(long first, ByteBuffer _, long _, var _) ->
          throw new BrokerException(
              BrokerErrors.unavailable(
                  "the batch starts at offset " + first + ", not at the requested offset"));
      case PartitionLog.Fetch.AtEnd(long end) -> throw behind(end);
      case PartitionLog.Fetch.BeyondEnd(long end) -> throw behind(end);
      case PartitionLog.Fetch.BelowStart _ ->
          throw new BrokerException(BrokerErrors.unavailable("the segment was deleted"));
      case PartitionLog.Fetch.Corrupt(BatchCorruption corruption) -> {
        replica.scrubber().suspect(id, log, corruption.offset());
        throw new BrokerException(BrokerErrors.corrupt(corruption));
      }
    };
  }

  private static BrokerException behind(long end) {
    return new BrokerException(BrokerErrors.unavailable("the replica ends at offset " + end));
  }
}

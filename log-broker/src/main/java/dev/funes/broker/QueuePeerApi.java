package dev.funes.broker;

import dev.funes.proto.v1.DescribePartsRequest;
import dev.funes.proto.v1.DescribePartsResponse;
import dev.funes.proto.v1.InspectRecordRequest;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.LeaseRecordsResponse;
import dev.funes.proto.v1.ListDeadLettersResponse;
import dev.funes.proto.v1.PeekPartitionRequest;
import dev.funes.proto.v1.PeekQueueResponse;
import dev.funes.proto.v1.PurgePartsRequest;
import dev.funes.proto.v1.PurgeQueueResponse;
import dev.funes.proto.v1.QueueRecordState;
import dev.funes.proto.v1.ReadDeadLettersRequest;
import dev.funes.proto.v1.RedrivePartsRequest;
import dev.funes.proto.v1.RedriveResponse;
import dev.funes.proto.v1.RemoveMessagesResponse;
import dev.funes.proto.v1.RemovePartsRequest;
import dev.funes.proto.v1.RenewHoldersRequest;
import dev.funes.proto.v1.RenewHoldersResponse;
import dev.funes.proto.v1.ReportForwardingRequest;
import dev.funes.proto.v1.ReportForwardingResponse;
import dev.funes.proto.v1.RestorePartsRequest;
import dev.funes.proto.v1.RewindPartsRequest;
import dev.funes.proto.v1.RewindQueueResponse;
import dev.funes.proto.v1.SettlePartsRequest;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.TakePermitsRequest;
import dev.funes.proto.v1.TakePermitsResponse;
import dev.funes.proto.v1.WriteQueueStateResponse;
import java.util.concurrent.CompletableFuture;

/**
 * The queue engine of this node, for the Raft groups that it leads. {@code queue_peer.proto}
 * describes the messages. The caller has authorized and validated the request.
 *
 * <p>A future fails with NOT_LEADER, RETRY or UNAVAILABLE if nothing was changed, with
 * UNKNOWN_OUTCOME if that is not known, with UNKNOWN_QUEUE if no queue has the name and id, and
 * with MEMBER_REPLACED if the holder has a greater epoch.
 */
public interface QueuePeerApi {
  /** Cancelling the result ends the wait. */
  CompletableFuture<LeaseRecordsResponse> lease(LeaseRecordsRequest request);

  CompletableFuture<RenewHoldersResponse> renew(RenewHoldersRequest request);

  CompletableFuture<SettleResponse> settle(SettlePartsRequest request);

  CompletableFuture<DescribePartsResponse> describe(DescribePartsRequest request);

  CompletableFuture<PeekQueueResponse> peek(PeekPartitionRequest request);

  CompletableFuture<QueueRecordState> inspect(InspectRecordRequest request);

  CompletableFuture<ListDeadLettersResponse> deadLetters(ReadDeadLettersRequest request);

  CompletableFuture<RedriveResponse> redrive(RedrivePartsRequest request);

  CompletableFuture<PurgeQueueResponse> purge(PurgePartsRequest request);

  /** Can be repeated. */
  CompletableFuture<RemoveMessagesResponse> remove(RemovePartsRequest request);

  CompletableFuture<RewindQueueResponse> rewind(RewindPartsRequest request);

  /** Can be repeated. It fails with UNKNOWN_QUEUE unless the restore is unfinished. */
  CompletableFuture<WriteQueueStateResponse> restore(RestorePartsRequest request);

  CompletableFuture<ReportForwardingResponse> report(ReportForwardingRequest request);

  CompletableFuture<TakePermitsResponse> takePermits(TakePermitsRequest request);
}

package dev.funes.broker.queue;

import com.google.protobuf.Message;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.QueuePeerApi;
import dev.funes.broker.routing.LeaderRouter;
import dev.funes.cluster.RaftGroupId;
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
import dev.funes.proto.v1.QueueParts;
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
import java.util.function.Function;

/**
 * Sends each call once to the engine of the node that leads its Raft group. No method throws, and
 * every future completes within a time limit. Thread-safe.
 */
final class QueueLeaders implements QueuePeerApi {
  /** Short enough that a call to a node that has disappeared is soon repeated at its successor. */
  private static final int CALL_MILLIS_MAX = 4_000;

  /** For calls that change many rows. */
  private static final int BULK_MILLIS_MAX = 120_000;

  private final LeaderRouter router;
  private final QueuePeerApi engine;
  private final PeerPool pool;

  QueueLeaders(LeaderRouter router, QueuePeerApi engine, PeerPool pool) {
    this.router = router;
    this.engine = engine;
    this.pool = pool;
  }

  @Override
  public CompletableFuture<LeaseRecordsResponse> lease(LeaseRecordsRequest request) {
    return call(
        request.getParts().getRaftGroup(),
        request,
        engine::lease,
        LeaseRecordsResponse.class,
        CALL_MILLIS_MAX + (int) request.getWaitMillis(),
        BrokerErrors::unavailable);
  }

  @Override
  public CompletableFuture<RenewHoldersResponse> renew(RenewHoldersRequest request) {
    return read(request.getRaftGroup(), request, engine::renew, RenewHoldersResponse.class);
  }

  @Override
  public CompletableFuture<SettleResponse> settle(SettlePartsRequest request) {
    return call(
        request.getParts().getRaftGroup(),
        request,
        engine::settle,
        SettleResponse.class,
        CALL_MILLIS_MAX,
        BrokerErrors::unknownOutcome);
  }

  @Override
  public CompletableFuture<DescribePartsResponse> describe(DescribePartsRequest request) {
    return read(request.getRaftGroup(), request, engine::describe, DescribePartsResponse.class);
  }

  @Override
  public CompletableFuture<TakePermitsResponse> takePermits(TakePermitsRequest request) {
    int group = request.getParts().getRaftGroup();
    return read(group, request, engine::takePermits, TakePermitsResponse.class);
  }

  @Override
  public CompletableFuture<PeekQueueResponse> peek(PeekPartitionRequest request) {
    return read(request.getParts().getRaftGroup(), request, engine::peek, PeekQueueResponse.class);
  }

  @Override
  public CompletableFuture<QueueRecordState> inspect(InspectRecordRequest request) {
    return read(
        request.getParts().getRaftGroup(), request, engine::inspect, QueueRecordState.class);
  }

  @Override
  public CompletableFuture<ListDeadLettersResponse> deadLetters(ReadDeadLettersRequest request) {
    int group = request.getParts().getRaftGroup();
    return read(group, request, engine::deadLetters, ListDeadLettersResponse.class);
  }

  @Override
  public CompletableFuture<RedriveResponse> redrive(RedrivePartsRequest request) {
    return bulk(request.getParts(), request, engine::redrive, RedriveResponse.class);
  }

  @Override
  public CompletableFuture<PurgeQueueResponse> purge(PurgePartsRequest request) {
    return bulk(request.getParts(), request, engine::purge, PurgeQueueResponse.class);
  }

  @Override
  public CompletableFuture<ReportForwardingResponse> report(ReportForwardingRequest request) {
    return bulk(request.getParts(), request, engine::report, ReportForwardingResponse.class);
  }

  @Override
  public CompletableFuture<RemoveMessagesResponse> remove(RemovePartsRequest request) {
    return bulk(request.getParts(), request, engine::remove, RemoveMessagesResponse.class);
  }

  @Override
  public CompletableFuture<RewindQueueResponse> rewind(RewindPartsRequest request) {
    return bulk(request.getParts(), request, engine::rewind, RewindQueueResponse.class);
  }

  @Override
  public CompletableFuture<WriteQueueStateResponse> restore(RestorePartsRequest request) {
    return bulk(request.getParts(), request, engine::restore, WriteQueueStateResponse.class);
  }

  private <Q extends Message, R extends Message> CompletableFuture<R> read(
      int group, Q request, Function<Q, CompletableFuture<R>> local, Class<R> response) {
    return call(group, request, local, response, CALL_MILLIS_MAX, BrokerErrors::unavailable);
  }

  private <Q extends Message, R extends Message> CompletableFuture<R> bulk(
      QueueParts parts, Q request, Function<Q, CompletableFuture<R>> local, Class<R> response) {
    return call(
        parts.getRaftGroup(),
        request,
        local,
        response,
        BULK_MILLIS_MAX,
        BrokerErrors::unknownOutcome);
  }

  private <Q extends Message, R extends Message> CompletableFuture<R> call(
      int raftGroup,
      Q request,
      Function<Q, CompletableFuture<R>> local,
      Class<R> response,
      int millisMax,
      Function<String, BrokerError> noResponse) {
    return router.routeCancellable(
        new RaftGroupId(raftGroup),
        millisMax,
        noResponse,
        () -> local.apply(request),
        leader -> pool.call(leader, request, response, millisMax, noResponse));
  }
}

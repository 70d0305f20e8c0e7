package dev.funes.broker.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.QueuePeerApi;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.proto.v1.DescribePartsRequest;
import dev.funes.proto.v1.DescribePartsResponse;
import dev.funes.proto.v1.HolderRenewal;
import dev.funes.proto.v1.InspectRecordRequest;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.LeaseRecordsResponse;
import dev.funes.proto.v1.ListDeadLettersResponse;
import dev.funes.proto.v1.PeekPartitionRequest;
import dev.funes.proto.v1.PeekQueueResponse;
import dev.funes.proto.v1.PurgePartsRequest;
import dev.funes.proto.v1.PurgeQueueResponse;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueRecordState;
import dev.funes.proto.v1.ReadDeadLettersRequest;
import dev.funes.proto.v1.Receipt;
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
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.awaitility.core.ThrowingRunnable;

/** Leaders whose responses to leases and settlements a test gives by hand. */
final class ScriptedLeaders implements QueuePeerApi {
  static final Queue QUEUE = Queue.newBuilder().setName("jobs").setQueueId(7).setTopicId(1).build();

  /** Partition p is in Raft group p + 1. */
  private static final Placement PLACEMENT =
      Placement.of("test", List.of(new NodeEndpoint(new NodeId(1), "localhost", 1, 2, "")));

  final List<HolderRenewal> renewals = new CopyOnWriteArrayList<>();
  final List<Call<LeaseRecordsRequest, LeaseRecordsResponse>> leases = new CopyOnWriteArrayList<>();
  final List<Call<SettlePartsRequest, SettleResponse>> settlements = new CopyOnWriteArrayList<>();
  final List<Call<RedrivePartsRequest, RedriveResponse>> redrives = new CopyOnWriteArrayList<>();
  final List<Call<RemovePartsRequest, RemoveMessagesResponse>> removals =
      new CopyOnWriteArrayList<>();
  final List<Call<PurgePartsRequest, PurgeQueueResponse>> purges = new CopyOnWriteArrayList<>();
  volatile RenewHoldersResponse.Result renewed = RenewHoldersResponse.Result.RENEWED;

  final List<Long> removedMembers = new CopyOnWriteArrayList<>();
  volatile List<Long> lapsedMembers = List.of();

  /** 0 for a leader of a release without rosters. */
  volatile long roster;

  record Call<Q, R>(Q request, CompletableFuture<R> response) {
    void fail(ErrorCode code) {
      response.completeExceptionally(new BrokerException(BrokerErrors.of(code, "scripted")));
    }
  }

  static QueueLayout layout(int partitionCount) {
    return new QueueLayout(QUEUE, partitionCount, PLACEMENT, () -> PLACEMENT);
  }

  static Receipt receipt(int partition, long leaseId) {
    return Receipt.newBuilder()
        .setQueueId(QUEUE.getQueueId())
        .setPartition(partition)
        .setLeaseId(leaseId)
        .build();
  }

  static LeaseRecordsResponse response(boolean available, Receipt... receipts) {
    LeaseRecordsResponse.Builder response =
        LeaseRecordsResponse.newBuilder().setAvailable(available);
    for (Receipt receipt : receipts) {
      response.addDeliveriesBuilder().setReceipt(receipt);
    }
    return response.build();
  }

  static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(Duration.ofMinutes(1))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(1))
        .untilAsserted(assertion);
  }

  /** Waits for the next lease call to the leader of a partition. */
  Call<LeaseRecordsRequest, LeaseRecordsResponse> takeLease(int partition) {
    return take(leases, request -> request.getParts().getRaftGroup() == partition + 1);
  }

  Call<SettlePartsRequest, SettleResponse> takeSettle(int partition) {
    return take(settlements, request -> request.getParts().getRaftGroup() == partition + 1);
  }

  static <Q, R> Call<Q, R> take(List<Call<Q, R>> calls, Predicate<Q> wanted) {
    eventually(() -> assertThat(calls).anyMatch(call -> wanted.test(call.request())));
    Call<Q, R> found =
        calls.stream().filter(call -> wanted.test(call.request())).findFirst().orElseThrow();
    calls.remove(found);
    return found;
  }

  @Override
  public CompletableFuture<LeaseRecordsResponse> lease(LeaseRecordsRequest request) {
    return add(leases, request);
  }

  @Override
  public CompletableFuture<SettleResponse> settle(SettlePartsRequest request) {
    return add(settlements, request);
  }

  private static <Q, R> CompletableFuture<R> add(List<Call<Q, R>> calls, Q request) {
    Call<Q, R> call = new Call<>(request, new CompletableFuture<>());
    calls.add(call);
    return call.response();
  }

  @Override
  public CompletableFuture<RenewHoldersResponse> renew(RenewHoldersRequest request) {
    renewals.addAll(request.getHoldersList());
    removedMembers.addAll(request.getRemovedMembersList());
    return CompletableFuture.completedFuture(
        RenewHoldersResponse.newBuilder()
            .setRoster(roster)
            .addAllLapsedMembers(lapsedMembers)
            .addAllResults(Collections.nCopies(request.getHoldersCount(), renewed))
            .build());
  }

  @Override
  public CompletableFuture<DescribePartsResponse> describe(DescribePartsRequest request) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<PeekQueueResponse> peek(PeekPartitionRequest request) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<QueueRecordState> inspect(InspectRecordRequest request) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<ListDeadLettersResponse> deadLetters(ReadDeadLettersRequest request) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<RedriveResponse> redrive(RedrivePartsRequest request) {
    return add(redrives, request);
  }

  @Override
  public CompletableFuture<PurgeQueueResponse> purge(PurgePartsRequest request) {
    return add(purges, request);
  }

  @Override
  public CompletableFuture<ReportForwardingResponse> report(ReportForwardingRequest request) {
    return CompletableFuture.completedFuture(ReportForwardingResponse.getDefaultInstance());
  }

  @Override
  public CompletableFuture<RemoveMessagesResponse> remove(RemovePartsRequest request) {
    return add(removals, request);
  }

  @Override
  public CompletableFuture<RewindQueueResponse> rewind(RewindPartsRequest request) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<TakePermitsResponse> takePermits(TakePermitsRequest request) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<WriteQueueStateResponse> restore(RestorePartsRequest request) {
    throw new UnsupportedOperationException();
  }
}

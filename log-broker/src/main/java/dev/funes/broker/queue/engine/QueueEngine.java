package dev.funes.broker.queue.engine;

import dev.funes.broker.BrokerException;
import dev.funes.broker.Errors;
import dev.funes.broker.QueuePeerApi;
import dev.funes.broker.routing.Routing;
import dev.funes.proto.v1.DescribePartsRequest;
import dev.funes.proto.v1.DescribePartsResponse;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.LeaseRecordsResponse;
import dev.funes.proto.v1.ListDeadLettersResponse;
import dev.funes.proto.v1.PurgePartsRequest;
import dev.funes.proto.v1.PurgeQueueResponse;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.ReadDeadLettersRequest;
import dev.funes.proto.v1.RedrivePartsRequest;
import dev.funes.proto.v1.RedriveResponse;
import dev.funes.proto.v1.RenewHoldersRequest;
import dev.funes.proto.v1.RenewHoldersResponse;
import dev.funes.proto.v1.RewindPartsRequest;
import dev.funes.proto.v1.RewindQueueResponse;
import dev.funes.proto.v1.SettlePartsRequest;
import dev.funes.proto.v1.SettleResponse;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.ObjIntConsumer;

/** Runs the queues of the Raft groups that this node leads. Thread-safe. */
public final class QueueEngine implements QueuePeerApi, AutoCloseable {
  public QueueEngine(Routing routing, Executor fetches, Executor filters, InstantSource clock) {}

  public void start() {}

  /** See {@link dev.funes.broker.QueueApi#watchDeadLetters}. */
  public void watchDeadLetters(ObjIntConsumer<Queue> listener) {}

  /** Returns the figures of the queues that this node leads. It may read from the log. */
  public List<ShardFigures> figures() {
    return List.of();
  }

  @Override
  public void close() {}

  @Override
  public CompletableFuture<LeaseRecordsResponse> lease(LeaseRecordsRequest request) {
    return CompletableFuture.failedFuture(
        new BrokerException(Errors.unavailable("queues are not implemented")));
  }

  @Override
  public CompletableFuture<RenewHoldersResponse> renew(RenewHoldersRequest request) {
    return CompletableFuture.failedFuture(
        new BrokerException(Errors.unavailable("queues are not implemented")));
  }

  @Override
  public CompletableFuture<SettleResponse> settle(SettlePartsRequest request) {
    return CompletableFuture.failedFuture(
        new BrokerException(Errors.unavailable("queues are not implemented")));
  }

  @Override
  public CompletableFuture<DescribePartsResponse> describe(DescribePartsRequest request) {
    return CompletableFuture.failedFuture(
        new BrokerException(Errors.unavailable("queues are not implemented")));
  }

  @Override
  public CompletableFuture<ListDeadLettersResponse> deadLetters(ReadDeadLettersRequest request) {
    return CompletableFuture.failedFuture(
        new BrokerException(Errors.unavailable("queues are not implemented")));
  }

  @Override
  public CompletableFuture<RedriveResponse> redrive(RedrivePartsRequest request) {
    return CompletableFuture.failedFuture(
        new BrokerException(Errors.unavailable("queues are not implemented")));
  }

  @Override
  public CompletableFuture<PurgeQueueResponse> purge(PurgePartsRequest request) {
    return CompletableFuture.failedFuture(
        new BrokerException(Errors.unavailable("queues are not implemented")));
  }

  @Override
  public CompletableFuture<RewindQueueResponse> rewind(RewindPartsRequest request) {
    return CompletableFuture.failedFuture(
        new BrokerException(Errors.unavailable("queues are not implemented")));
  }
}

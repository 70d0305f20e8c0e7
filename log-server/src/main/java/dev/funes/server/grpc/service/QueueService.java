package dev.funes.server.grpc.service;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.DeclarationApi;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.QueueApi;
import dev.funes.broker.SendBackApi;
import dev.funes.proto.v1.AlterQueueRequest;
import dev.funes.proto.v1.AlterQueueResponse;
import dev.funes.proto.v1.ConsumeRequest;
import dev.funes.proto.v1.ConsumeResponse;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.CreateQueueResponse;
import dev.funes.proto.v1.DeleteQueueRequest;
import dev.funes.proto.v1.DeleteQueueResponse;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.DescribeQueueResponse;
import dev.funes.proto.v1.ListDeadLettersRequest;
import dev.funes.proto.v1.ListDeadLettersResponse;
import dev.funes.proto.v1.ListQueuesRequest;
import dev.funes.proto.v1.ListQueuesResponse;
import dev.funes.proto.v1.PeekQueueRequest;
import dev.funes.proto.v1.PeekQueueResponse;
import dev.funes.proto.v1.PurgeQueueRequest;
import dev.funes.proto.v1.PurgeQueueResponse;
import dev.funes.proto.v1.QueueServiceGrpc;
import dev.funes.proto.v1.ReceiveRequest;
import dev.funes.proto.v1.ReceiveResponse;
import dev.funes.proto.v1.RedriveRequest;
import dev.funes.proto.v1.RedriveResponse;
import dev.funes.proto.v1.RewindQueueRequest;
import dev.funes.proto.v1.RewindQueueResponse;
import dev.funes.proto.v1.SendBackRequest;
import dev.funes.proto.v1.SendBackResponse;
import dev.funes.proto.v1.SettleRequest;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.StageSettlementsRequest;
import dev.funes.server.grpc.transport.GrpcCaller;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;

/** Adapts the gRPC service to {@link QueueApi}. */
final class QueueService extends QueueServiceGrpc.QueueServiceImplBase {
  private final QueueApi api;
  private final Optional<SendBackApi> gateway;
  private final UnaryResponder unary;

  QueueService(ListenerContext node, UnaryResponder unary) {
    this.api = node.broker().queues();
    this.gateway = node.find(SendBackApi.class);
    this.unary = unary;
  }

  @Override
  public StreamObserver<ConsumeRequest> consume(StreamObserver<ConsumeResponse> responses) {
    return ConsumeCall.start(api, (ServerCallStreamObserver<ConsumeResponse>) responses);
  }

  @Override
  public void receive(ReceiveRequest request, StreamObserver<ReceiveResponse> responses) {
    unary.respondWithLeases(
        responses, () -> api.receive(GrpcCaller.current().context(false), request));
  }

  @Override
  public void createQueue(
      CreateQueueRequest request, StreamObserver<CreateQueueResponse> responses) {
    unary.call(
        responses,
        false,
        context -> {
          if (request.getInternal()) {
            throw new BrokerException(BrokerErrors.invalid("internal", "internal must not be set"));
          }
          return api.create(context, request);
        });
  }

  @Override
  public void alterQueue(AlterQueueRequest request, StreamObserver<AlterQueueResponse> responses) {
    unary.call(responses, false, context -> api.alter(context, request));
  }

  @Override
  public void deleteQueue(
      DeleteQueueRequest request, StreamObserver<DeleteQueueResponse> responses) {
    unary.call(responses, false, context -> api.delete(context, request));
  }

  @Override
  public void listQueues(ListQueuesRequest request, StreamObserver<ListQueuesResponse> responses) {
    unary.call(responses, false, context -> api.list(context, request));
  }

  @Override
  public void describeQueue(
      DescribeQueueRequest request, StreamObserver<DescribeQueueResponse> responses) {
    unary.call(responses, false, context -> api.describe(context, request));
  }

  @Override
  public void settle(SettleRequest request, StreamObserver<SettleResponse> responses) {
    unary.call(responses, false, context -> api.settle(context, request));
  }

  @Override
  public void stageSettlements(
      StageSettlementsRequest request, StreamObserver<SettleResponse> responses) {
    unary.call(responses, false, context -> api.stage(context, request));
  }

  @Override
  public void peekQueue(PeekQueueRequest request, StreamObserver<PeekQueueResponse> responses) {
    unary.respondWithPage(responses, () -> api.peek(GrpcCaller.current().context(false), request));
  }

  @Override
  public void listDeadLetters(
      ListDeadLettersRequest request, StreamObserver<ListDeadLettersResponse> responses) {
    unary.respondWithPage(
        responses, () -> api.deadLetters(GrpcCaller.current().context(false), request));
  }

  @Override
  public void redrive(RedriveRequest request, StreamObserver<RedriveResponse> responses) {
    unary.call(responses, false, context -> api.redrive(context, request));
  }

  @Override
  public void sendBack(SendBackRequest request, StreamObserver<SendBackResponse> responses) {
    unary.call(
        responses,
        false,
        context -> gateway.orElseThrow(DeclarationApi::missing).sendBack(context, request));
  }

  @Override
  public void purgeQueue(PurgeQueueRequest request, StreamObserver<PurgeQueueResponse> responses) {
    unary.call(responses, false, context -> api.purge(context, request));
  }

  @Override
  public void rewindQueue(
      RewindQueueRequest request, StreamObserver<RewindQueueResponse> responses) {
    unary.call(responses, false, context -> api.rewind(context, request));
  }
}

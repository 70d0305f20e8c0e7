package dev.funes.server.grpc.service;

import dev.funes.broker.Broker;
import dev.funes.broker.CleanupPolicyCheck;
import dev.funes.broker.TopicApi;
import dev.funes.proto.v1.AddPartitionsRequest;
import dev.funes.proto.v1.AlterTopicConfigsRequest;
import dev.funes.proto.v1.AlterTopicRequest;
import dev.funes.proto.v1.AlterTopicResponse;
import dev.funes.proto.v1.CreateTopicRequest;
import dev.funes.proto.v1.CreateTopicResponse;
import dev.funes.proto.v1.DeleteTopicRequest;
import dev.funes.proto.v1.DeleteTopicResponse;
import dev.funes.proto.v1.DescribeTopicRequest;
import dev.funes.proto.v1.DescribeTopicResponse;
import dev.funes.proto.v1.ListTopicsRequest;
import dev.funes.proto.v1.ListTopicsResponse;
import dev.funes.proto.v1.TopicServiceGrpc;
import dev.funes.proto.v1.TrimTopicRequest;
import dev.funes.proto.v1.TrimTopicResponse;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;

/** Adapts the topic service to {@link TopicApi}. */
final class TopicService extends TopicServiceGrpc.TopicServiceImplBase {
  private final TopicApi topics;
  private final CleanupPolicyCheck checked;
  private final UnaryResponder unary;

  TopicService(Broker broker, UnaryResponder unary) {
    this.topics = broker.topics();
    this.checked = new CleanupPolicyCheck(broker);
    this.unary = unary;
  }

  @Override
  public void createTopic(
      CreateTopicRequest request, StreamObserver<CreateTopicResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> topics.create(context, request));
  }

  @Override
  public void alterTopic(AlterTopicRequest request, StreamObserver<AlterTopicResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> checked.alter(context, request));
  }

  @Override
  public void alterTopicConfigs(
      AlterTopicConfigsRequest request, StreamObserver<AlterTopicResponse> responses) {
    unary.call(
        responses, request.getForwarded(), context -> checked.alterConfigs(context, request));
  }

  @Override
  public void addPartitions(
      AddPartitionsRequest request, StreamObserver<AlterTopicResponse> responses) {
    unary.call(
        responses, request.getForwarded(), context -> topics.addPartitions(context, request));
  }

  @Override
  public void deleteTopic(
      DeleteTopicRequest request, StreamObserver<DeleteTopicResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> topics.delete(context, request));
  }

  @Override
  public void trimTopic(TrimTopicRequest request, StreamObserver<TrimTopicResponse> responses) {
    unary.call(responses, request.getForwarded(), context -> topics.trim(context, request));
  }

  @Override
  public void listTopics(ListTopicsRequest request, StreamObserver<ListTopicsResponse> responses) {
    unary.call(responses, false, context -> topics.list(context, request));
  }

  @Override
  public void describeTopic(
      DescribeTopicRequest request, StreamObserver<DescribeTopicResponse> responses) {
    unary.call(responses, false, context -> topics.describe(context, request));
  }
}

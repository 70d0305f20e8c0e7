package dev.funes.broker;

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
import dev.funes.proto.v1.TrimTopicRequest;
import dev.funes.proto.v1.TrimTopicResponse;
import java.util.concurrent.CompletableFuture;

/**
 * Creates, describes, changes and deletes topics. The {@code .proto} files describe the messages.
 */
public interface TopicApi {
  CompletableFuture<CreateTopicResponse> create(RequestContext context, CreateTopicRequest request);

  CompletableFuture<AlterTopicResponse> alter(RequestContext context, AlterTopicRequest request);

  CompletableFuture<AlterTopicResponse> alterConfigs(
      RequestContext context, AlterTopicConfigsRequest request);

  CompletableFuture<AlterTopicResponse> addPartitions(
      RequestContext context, AddPartitionsRequest request);

  CompletableFuture<DeleteTopicResponse> delete(RequestContext context, DeleteTopicRequest request);

  CompletableFuture<TrimTopicResponse> trim(RequestContext context, TrimTopicRequest request);

  CompletableFuture<ListTopicsResponse> list(RequestContext context, ListTopicsRequest request);

  CompletableFuture<DescribeTopicResponse> describe(
      RequestContext context, DescribeTopicRequest request);
}

package dev.funes.server.grpc.service;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.DescribeTopicRequest;
import dev.funes.proto.v1.ProduceRequest;
import dev.funes.record.Murmur2;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.concurrent.CompletableFuture;

/** Gives a request with keyed records and no partition the partition of its keys. Thread-safe. */
record KeyRouting(Broker broker) {

  static boolean applies(ProduceRequest request) {
    return !request.hasPartition()
        && !request.hasExpectedOffset()
        && request.getRecords().getRecordsList().stream().anyMatch(each -> each.hasKey());
  }

  /** Fails with a {@link BrokerException}. */
  CompletableFuture<ProduceRequest> route(RequestContext context, ProduceRequest request) {
    return broker
        .authorizer()
        .require(context, Operation.WRITE, Resource.topic(request.getTopic()))
        .thenCompose(_ -> partitionCount(context, request.getTopic()))
        .thenApply(count -> request.toBuilder().setPartition(partition(request, count)).build());
  }

  /** This node may not know a topic yet that was just created through another. */
  private CompletableFuture<Integer> partitionCount(RequestContext context, String name) {
    Topic known = broker.view().topic(name);
    return known != null
        ? CompletableFuture.completedFuture(known.partitionCount())
        : broker
            .topics()
            .describe(context, DescribeTopicRequest.newBuilder().setName(name).build())
            .thenApply(described -> described.getTopic().getPartitionCount());
  }

  private static int partition(ProduceRequest request, int count) {
    int[] selected =
        request.getRecords().getRecordsList().stream()
            .filter(each -> each.hasKey())
            .mapToInt(each -> Murmur2.partition(each.getKey().toByteArray(), count))
            .distinct()
            .toArray();
    if (selected.length > 1) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "partition",
              "the keys of the records select several partitions; send a request for each key, or set partition"));
    }
    return selected[0];
  }
}

package dev.funes.client;

import dev.funes.proto.v1.DescribeTopicRequest;
import dev.funes.proto.v1.DescribeTopicResponse;
import dev.funes.proto.v1.TopicServiceGrpc;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Asks other nodes whether a silent node has lost its leadership. The cluster replaces a frozen or
 * isolated leader long before a request to it times out. Thread-safe; does not block.
 */
record LeaderChecks(NodeConnections connections) {
  /** How long a node must be silent before the first check, and between checks. */
  static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * @param replacedBy called on the network thread if another node leads the partition
   */
  void check(TopicPartition partition, ServerAddress silent, Consumer<ServerAddress> replacedBy) {
    ask(
        connections.nextExcept(silent),
        partition,
        named -> {
          if (!named.equals(silent)) {
            // The hint may be outdated, or name a node that this client cannot reach.
            ask(
                named,
                partition,
                confirmed -> {
                  if (confirmed.equals(named)) {
                    replacedBy.accept(named);
                  }
                });
          }
        });
  }

  private void ask(ServerAddress node, TopicPartition partition, Consumer<ServerAddress> leader) {
    TopicServiceGrpc.newStub(connections.channel(node))
        .withDeadlineAfter(2 * INTERVAL_NANOS, TimeUnit.NANOSECONDS)
        .describeTopic(
            DescribeTopicRequest.newBuilder().setName(partition.topic()).setLocal(true).build(),
            new StreamObserver<>() {
              @Override
              public void onNext(DescribeTopicResponse response) {
                response.getPartitionsList().stream()
                    .filter(
                        each -> each.getPartition() == partition.partition() && each.hasLeader())
                    .findFirst()
                    .ifPresentOrElse(
                        found -> leader.accept(FromProto.nodeAddress(found.getLeader()).server()),
                        () -> connections.deprioritize(node));
              }

              @Override
              public void onError(Throwable failure) {
                connections.deprioritize(node);
              }

              @Override
              public void onCompleted() {}
            });
  }
}

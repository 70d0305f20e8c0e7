package dev.funes.chaos.workload;

import dev.funes.client.NodeAddress;
import dev.funes.client.TopicPartition;
import dev.funes.proto.v1.ListOffsetsPartition;
import dev.funes.proto.v1.ListOffsetsRequest;
import dev.funes.proto.v1.ListOffsetsResponse;
import dev.funes.proto.v1.LogServiceGrpc;
import io.grpc.StatusRuntimeException;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Polls one node for end offsets. */
final class EndWatcher extends WorkloadClient {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final int RESPONSE_SECONDS_MAX = 5;
  private static final int PARTITIONS_MAX = 6; // per request

  private final WorkloadContext shared;
  private final NodeAddress node;
  private final SplittableRandom random;

  EndWatcher(WorkloadContext shared, NodeAddress node, String name) {
    super(shared, name);
    this.shared = shared;
    this.node = node;
    this.random = new SplittableRandom(shared.info.seed() * 41 + node.nodeId());
  }

  @Override
  void run() {
    while (!isStopped()) {
      poll();
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  private void poll() {
    ListOffsetsRequest.Builder request = ListOffsetsRequest.newBuilder();
    int count = Math.min(PARTITIONS_MAX, shared.partitions.size());
    int first = random.nextInt(shared.partitions.size());
    for (int i = 0; i < count; i++) {
      TopicPartition partition = shared.partitions.get((first + i) % shared.partitions.size());
      request.addPartitions(
          ListOffsetsPartition.newBuilder()
              .setTopic(partition.topic())
              .setPartition(partition.partition())
              .setLatest(true));
    }
    long invoked = log.now();
    try {
      shared.channels.resetBackoff(node);
      ListOffsetsResponse response =
          LogServiceGrpc.newBlockingStub(shared.channels.to(node))
              .withDeadlineAfter(RESPONSE_SECONDS_MAX, TimeUnit.SECONDS)
              .listOffsets(request.build());
      response
          .getOffsetsList()
          .forEach(listed -> {
            reportIfFatal(listed.getError().getCode());
            Integer part =
                shared.numbers.get(new TopicPartition(listed.getTopic(), listed.getPartition()));
            if (part != null && listed.hasOffset()) {
              log.end(invoked, node.nodeId(), part, listed.getOffset());
            }
          });
    } catch (StatusRuntimeException e) {
      reportIfFatal(e);
      LockSupport.parkNanos(PAUSE_NANOS); // no result to record
    }
  }
}

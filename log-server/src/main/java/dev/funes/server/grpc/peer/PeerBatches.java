package dev.funes.server.grpc.peer;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.PeerClient;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.log.BatchSource;
import dev.funes.proto.v1.ReadStoredBatchesRequest;
import dev.funes.proto.v1.ReadStoredBatchesResponse;
import dev.funes.replication.node.Replica;
import dev.funes.replication.scrub.ReplicaBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Fetches intact copies of locally corrupt batches from any other replica. */
final class PeerBatches implements ReplicaBatches {
  private static final int BYTES_MAX = 1 << 20;

  private final Replica replica;
  private final PeerClient peers;

  PeerBatches(Replica replica, PeerClient peers) {
    this.replica = replica;
    this.peers = peers;
  }

  @Override
  public BatchSource of(PartitionId partition) {
    return (offset, generation) ->
        read(
            partition,
            ReadStoredBatchesRequest.newBuilder()
                .setTopicId(partition.topicId())
                .setPartition(partition.partition())
                .setOffset(offset)
                .setGeneration(generation)
                .setBytesMax(BYTES_MAX)
                .build());
  }

  private ByteBuffer read(PartitionId partition, ReadStoredBatchesRequest request)
      throws IOException, InterruptedException {
    List<NodeId> others =
        new ArrayList<>(replica.placement().replicas(replica.placement().raftGroupOf(partition)));
    others.remove(replica.self());
    if (others.isEmpty()) {
      throw new IOException("there is no other replica to repair from (replication factor 1)");
    }
    Collections.shuffle(others);
    List<String> problems = new ArrayList<>();
    for (NodeId node : others) {
      ByteBuffer batches = readFrom(node, request, problems);
      if (batches != null) {
        return batches;
      }
    }
    throw new IOException(String.join("; ", problems));
  }

  private @Nullable ByteBuffer readFrom(
      NodeId node, ReadStoredBatchesRequest request, List<String> problems)
      throws InterruptedException {
    try {
      return peers
          .read(node, request, ReadStoredBatchesResponse.class)
          .get()
          .getBatches()
          .asReadOnlyByteBuffer();
    } catch (ExecutionException | BrokerException e) {
      problems.add("node " + node + ": " + BrokerErrors.from(e).message());
      return null;
    }
  }
}

package dev.funes.server.grpc.peer;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.DescribeCheckpointRequest;
import dev.funes.proto.v1.DescribeCheckpointResponse;
import dev.funes.proto.v1.RaftGroupServiceGrpc;
import dev.funes.proto.v1.ReadCheckpointFileRequest;
import dev.funes.proto.v1.ReadCheckpointFileResponse;
import dev.funes.replication.checkpoint.CheckpointFile;
import dev.funes.replication.checkpoint.CheckpointListing;
import dev.funes.replication.checkpoint.RemoteCheckpoints;
import dev.funes.server.grpc.transport.ErrorMapping;
import dev.funes.server.grpc.transport.PeerChannels;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reads the checkpoints of other nodes. Calls block, so they must not run on gRPC threads. */
final class PeerCheckpoints implements RemoteCheckpoints {
  /** Long, because the other node reads every file of the keyed state to respond. */
  private static final int DESCRIBE_MILLIS_MAX = 300_000;

  private final PeerChannels peers;
  private final NodeId self;

  PeerCheckpoints(PeerChannels peers, NodeId self) {
    this.peers = peers;
    this.self = self;
  }

  @Override
  public @Nullable CheckpointListing describe(NodeId node, RaftGroupId group) throws IOException {
    DescribeCheckpointResponse response;
    try {
      response =
          RaftGroupServiceGrpc.newBlockingStub(
                  group.isMetadata() ? peers.channelOrOther(node, self) : peers.channel(node))
              .withDeadlineAfter(DESCRIBE_MILLIS_MAX, TimeUnit.MILLISECONDS)
              .describeCheckpoint(
                  DescribeCheckpointRequest.newBuilder().setRaftGroup(group.value()).build());
    } catch (StatusRuntimeException | BrokerException | IllegalArgumentException e) {
      throw failure(node, e);
    }
    if (response.getManifest().isEmpty()) {
      return null;
    }
    return new CheckpointListing(
        response.getTerm(),
        response.getIndex(),
        response.getManifest().asReadOnlyByteBuffer(),
        response.getFilesList().stream()
            .map(file -> new CheckpointFile(file.getName(), file.getSizeBytes(), file.getCrc32C()))
            .toList());
  }

  @Override
  public void read(
      NodeId node, RaftGroupId group, long index, String name, long position, Sink sink)
      throws IOException {
    ReadCheckpointFileRequest request =
        ReadCheckpointFileRequest.newBuilder()
            .setRaftGroup(group.value())
            .setIndex(index)
            .setName(name)
            .setPosition(position)
            .build();
    Context.CancellableContext call = Context.current().withCancellation();
    Context former = call.attach();
    try {
      Iterator<ReadCheckpointFileResponse> chunks =
          RaftGroupServiceGrpc.newBlockingStub(peers.channel(node)).readCheckpointFile(request);
      while (chunks.hasNext()) {
        sink.accept(chunks.next().getData().asReadOnlyByteBuffer());
      }
    } catch (StatusRuntimeException | BrokerException | IllegalArgumentException e) {
      throw failure(node, e);
    } finally {
      call.detach(former);
      call.cancel(null); // Stops the transfer if the sink failed before the end.
    }
  }

  private static IOException failure(NodeId node, RuntimeException e) {
    BrokerError carried =
        e instanceof BrokerException problem ? problem.error() : ErrorMapping.carried(e);
    String why = carried == null ? e.getMessage() : carried.message();
    return new IOException("node " + node + ": " + why, e);
  }
}

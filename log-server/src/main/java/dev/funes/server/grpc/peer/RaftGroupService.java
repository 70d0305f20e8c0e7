package dev.funes.server.grpc.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.PeerClient;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.CheckpointFile;
import dev.funes.proto.v1.CompareSpeedRequest;
import dev.funes.proto.v1.CompareSpeedResponse;
import dev.funes.proto.v1.DescribeCheckpointRequest;
import dev.funes.proto.v1.DescribeCheckpointResponse;
import dev.funes.proto.v1.DescribeReplicaRequest;
import dev.funes.proto.v1.DescribeReplicaResponse;
import dev.funes.proto.v1.ForgetReplicaRequest;
import dev.funes.proto.v1.ForgetReplicaResponse;
import dev.funes.proto.v1.ProbeLinksRequest;
import dev.funes.proto.v1.ProbeLinksResponse;
import dev.funes.proto.v1.RaftGroupServiceGrpc;
import dev.funes.proto.v1.ReadCheckpointFileRequest;
import dev.funes.proto.v1.ReadCheckpointFileResponse;
import dev.funes.raft.NodeDelays;
import dev.funes.replication.checkpoint.CheckpointListing;
import dev.funes.replication.checkpoint.CheckpointReader;
import dev.funes.replication.membership.VoterRemovalOutcome;
import dev.funes.replication.metadata.MigrationGate;
import dev.funes.replication.node.Replica;
import dev.funes.server.grpc.transport.ErrorMapping;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves other nodes' requests about Raft replicas: voter removal, progress and checkpoints. */
public final class RaftGroupService extends RaftGroupServiceGrpc.RaftGroupServiceImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(RaftGroupService.class);

  /** Balances the overhead per message against the memory per reader. */
  private static final int CHUNK_BYTES = 256 << 10;

  /** The same timeout as in {@link RaftGroupPeers}. */
  private static final int FORGET_MILLIS_MAX = 15_000;

  private final Replica replica;
  private final PeerClient peers;
  private final UnaryResponder unary;
  private final Executor blocking;

  /**
   * @param blocking runs the calls that wait for the disk or for flow control
   */
  public RaftGroupService(
      Replica replica, PeerClient peers, UnaryResponder unary, Executor blocking) {
    this.replica = replica;
    this.peers = peers;
    this.unary = unary;
    this.blocking = blocking;
  }

  @Override
  public void forgetReplica(
      ForgetReplicaRequest request, StreamObserver<ForgetReplicaResponse> responses) {
    unary.respond(responses, () -> forget(request));
  }

  private CompletableFuture<ForgetReplicaResponse> forget(ForgetReplicaRequest request) {
    if (request.getRaftGroup() < 0
        || request.getRaftGroup() > replica.placement().dataRaftGroupCount()) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "raft_group",
              "raft_group must be 0 to %d, was %d"
                  .formatted(replica.placement().dataRaftGroupCount(), request.getRaftGroup())));
    }
    if (request.getNodeId() < 1) {
      throw new BrokerException(
          BrokerErrors.invalid("node_id", "node_id must be 1 or more, was " + request.getNodeId()));
    }
    // A node creates a replica only after this call succeeds, so one that is too old gets none.
    String tooOld =
        FeatureLevel.problem(
            new NodeId(request.getNodeId()),
            request.getSupportedFeatureLevel(),
            replica.view().featureLevel());
    if (tooOld != null) {
      return CompletableFuture.completedFuture(
          ForgetReplicaResponse.newBuilder().setWhyNot(tooOld).build());
    }
    return replica
        .voters()
        .removeVoter(
            new RaftGroupId(request.getRaftGroup()),
            new NodeId(request.getNodeId()),
            request.getOnlyAsk())
        .thenCompose(outcome -> respond(request, outcome));
  }

  private CompletableFuture<ForgetReplicaResponse> respond(
      ForgetReplicaRequest request, VoterRemovalOutcome outcome) {
    ForgetReplicaResponse.Builder response = ForgetReplicaResponse.newBuilder();
    switch (outcome) {
      case VoterRemovalOutcome.Removed() -> response.setForgotten(true);
      case VoterRemovalOutcome.NotYet(String why) -> response.setWhyNot(why);
      case VoterRemovalOutcome.NotLeader(var leader) -> {
        if (leader != null && !leader.equals(replica.self()) && !request.getForwarded()) {
          return peers.call(
              leader,
              request.toBuilder().setForwarded(true).build(),
              ForgetReplicaResponse.class,
              FORGET_MILLIS_MAX,
              BrokerErrors::unavailable);
        }
        response.setLeaderId(leader == null ? 0 : leader.value());
      }
    }
    return CompletableFuture.completedFuture(response.build());
  }

  @Override
  public void describeReplica(
      DescribeReplicaRequest request, StreamObserver<DescribeReplicaResponse> responses) {
    unary.respond(
        responses,
        () ->
            CompletableFuture.completedFuture(
                DescribeReplicaResponse.newBuilder()
                    .setAppliedIndex(appliedIndex(raftGroup(request.getRaftGroup())))
                    .setStopping(replica.monitor().isShuttingDown())
                    .build()));
  }

  private long appliedIndex(RaftGroupId id) {
    if (!replica.isHere(id)) {
      throw new BrokerException(
          BrokerErrors.unavailable("raft group " + id + " has no replica on this node"));
    }
    if (!id.isMetadata() && !replica.view().members().founded()) {
      // The caller wants to transfer leadership here, where clients would not find their topics.
      throw new BrokerException(
          BrokerErrors.unavailable("this node does not have the cluster metadata yet"));
    }
    if (!id.isMetadata() && replica.metadata().gate().holdsOlderData()) {
      throw new BrokerException(BrokerErrors.unavailable(MigrationGate.WAITING));
    }
    if (replica.monitor().isStarting()) {
      // Kafka clients, for example, would not reach the partitions that this node leads.
      throw new BrokerException(BrokerErrors.unavailable("this node is still opening its ports"));
    }
    return replica.status(id).appliedIndex();
  }

  @Override
  public void probeLinks(ProbeLinksRequest request, StreamObserver<ProbeLinksResponse> responses) {
    unary.respond(
        responses,
        () ->
            replica
                .reaches(nodes(request))
                .thenApply(reach ->
                    ProbeLinksResponse.newBuilder()
                        .setAllReached(reach.allReached())
                        .setEntriesPort(reach.entriesPort())
                        .build()));
  }

  private static Set<NodeId> nodes(ProbeLinksRequest request) {
    if (request.getNodeIdsList().stream().anyMatch(id -> id < 1)) {
      throw new BrokerException(BrokerErrors.invalid("node_ids", "node_ids must be 1 or more"));
    }
    return request.getNodeIdsList().stream().map(NodeId::new).collect(Collectors.toSet());
  }

  @Override
  public void compareSpeed(
      CompareSpeedRequest request, StreamObserver<CompareSpeedResponse> responses) {
    unary.respond(responses, () -> CompletableFuture.completedFuture(compare(request)));
  }

  private CompareSpeedResponse compare(CompareSpeedRequest request) {
    int id = request.getNodeId();
    if (id < 1
        || id == replica.self().value()
        || replica.placement().node(new NodeId(id)) == null) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "node_id", "node_id must be another node of the cluster, was " + id));
    }
    NodeDelays own = replica.monitor().health().compare(new NodeId(id), request.getSlow());
    return CompareSpeedResponse.newBuilder()
        .setDiskMillis(own.diskMillis())
        .setCpuMillis(own.cpuMillis())
        .setLinkMillis(own.linkMillis())
        .build();
  }

  @Override
  public void describeCheckpoint(
      DescribeCheckpointRequest request, StreamObserver<DescribeCheckpointResponse> responses) {
    unary.respond(
        responses,
        () -> CompletableFuture.supplyAsync(() -> describe(request.getRaftGroup()), blocking));
  }

  private DescribeCheckpointResponse describe(int raftGroup) {
    CheckpointListing listing;
    try {
      listing = replica.checkpoints().newest(raftGroup(raftGroup));
    } catch (IOException e) {
      throw unreadable(e);
    }
    if (listing == null) {
      return DescribeCheckpointResponse.getDefaultInstance();
    }
    DescribeCheckpointResponse.Builder response =
        DescribeCheckpointResponse.newBuilder()
            .setTerm(listing.term())
            .setIndex(listing.index())
            .setManifest(ByteString.copyFrom(listing.manifest().duplicate()));
    listing
        .files()
        .forEach(file ->
            response.addFiles(
                CheckpointFile.newBuilder()
                    .setName(file.name())
                    .setSizeBytes(file.sizeBytes())
                    .setCrc32C(file.crc32c())));
    return response.build();
  }

  @Override
  public void readCheckpointFile(
      ReadCheckpointFileRequest request, StreamObserver<ReadCheckpointFileResponse> responses) {
    ChunkSender sender =
        new ChunkSender((ServerCallStreamObserver<ReadCheckpointFileResponse>) responses);
    blocking.execute(() -> send(request, sender));
  }

  private void send(ReadCheckpointFileRequest request, ChunkSender sender) {
    try (CheckpointReader reader =
        replica
            .checkpoints()
            .open(
                raftGroup(request.getRaftGroup()),
                request.getIndex(),
                request.getName(),
                request.getPosition())) {
      ByteBuffer bytes = reader.next(CHUNK_BYTES);
      while (bytes != null && sender.send(bytes)) {
        bytes = reader.next(CHUNK_BYTES);
      }
      if (bytes == null) {
        sender.responses.onCompleted();
      }
    } catch (IOException e) {
      sender.responses.onError(ErrorMapping.status(unreadable(e).error()));
    } catch (BrokerException e) {
      sender.responses.onError(ErrorMapping.status(e.error()));
    } catch (InterruptedException e) {
      LOG.debug("this node is shutting down and cannot finish sending the checkpoint", e);
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      sender.responses.onError(ErrorMapping.status(BrokerErrors.from(e)));
    }
  }

  private static RaftGroupId raftGroup(int number) {
    if (number < 0) {
      throw new BrokerException(
          BrokerErrors.invalid("raft_group", "raft_group must be 0 or more, was " + number));
    }
    return new RaftGroupId(number);
  }

  private static BrokerException unreadable(IOException e) {
    return new BrokerException(
        BrokerErrors.unavailable("the checkpoint cannot be read: " + e.getMessage()));
  }

  /** Sends chunks only as fast as the caller reads them. */
  private static final class ChunkSender {
    private final ServerCallStreamObserver<ReadCheckpointFileResponse> responses;

    ChunkSender(ServerCallStreamObserver<ReadCheckpointFileResponse> responses) {
      this.responses = responses;
      responses.setOnReadyHandler(this::changed);
      responses.setOnCancelHandler(this::changed);
    }

    private synchronized void changed() {
      notifyAll();
    }

    /** Blocks until the stream is ready. Returns false if the caller has cancelled. */
    boolean send(ByteBuffer bytes) throws InterruptedException {
      synchronized (this) {
        while (!responses.isReady() && !responses.isCancelled()) {
          wait();
        }
      }
      if (responses.isCancelled()) {
        return false;
      }
      responses.onNext(
          ReadCheckpointFileResponse.newBuilder()
              .setData(UnsafeByteOperations.unsafeWrap(bytes))
              .build());
      return true;
    }
  }
}

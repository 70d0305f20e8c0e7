package dev.funes.server.grpc.peer;

import com.google.protobuf.Message;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.FetchSpec;
import dev.funes.broker.OffsetCommit;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.PeerClient;
import dev.funes.broker.ProducerGrant;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.proto.v1.ActivityServiceGrpc;
import dev.funes.proto.v1.AddressServiceGrpc;
import dev.funes.proto.v1.AllocateProducerIdRequest;
import dev.funes.proto.v1.AllocateProducerIdResponse;
import dev.funes.proto.v1.BackupPeerServiceGrpc;
import dev.funes.proto.v1.CatalogPeerServiceGrpc;
import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.CommitOffsetsRequest;
import dev.funes.proto.v1.CommitOffsetsResponse;
import dev.funes.proto.v1.ConnectionServiceGrpc;
import dev.funes.proto.v1.DeduplicationPeerServiceGrpc;
import dev.funes.proto.v1.DeduplicationServiceGrpc;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.DiagnosticsServiceGrpc;
import dev.funes.proto.v1.DiskServiceGrpc;
import dev.funes.proto.v1.GroupServiceGrpc;
import dev.funes.proto.v1.ImpactServiceGrpc;
import dev.funes.proto.v1.ListOffsetsRequest;
import dev.funes.proto.v1.ListOffsetsResponse;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.NodeReportServiceGrpc;
import dev.funes.proto.v1.OffsetServiceGrpc;
import dev.funes.proto.v1.QueuePeerServiceGrpc;
import dev.funes.proto.v1.RaftGroupServiceGrpc;
import dev.funes.proto.v1.RoleServiceGrpc;
import dev.funes.proto.v1.RowPeerServiceGrpc;
import dev.funes.proto.v1.ScrubServiceGrpc;
import dev.funes.proto.v1.SecurityServiceGrpc;
import dev.funes.proto.v1.SharedAppendPeerServiceGrpc;
import dev.funes.proto.v1.TopicServiceGrpc;
import dev.funes.proto.v1.TransactionPeerServiceGrpc;
import dev.funes.proto.v1.TransactionServiceGrpc;
import dev.funes.security.Principal;
import dev.funes.server.grpc.transport.ErrorMapping;
import dev.funes.server.grpc.transport.FutureObserver;
import dev.funes.server.grpc.transport.NodeHeaders;
import dev.funes.server.grpc.transport.OffsetMessages;
import dev.funes.server.grpc.transport.PeerChannels;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.stub.ClientCalls;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Implements {@link PeerClient} with calls to the gRPC API of other nodes. */
public final class GrpcPeerClient implements PeerClient {
  /** Every call has a request type of its own. */
  private static final Map<Class<?>, MethodDescriptor<?, ?>> METHODS =
      Stream.of(
              LogServiceGrpc.getServiceDescriptor(),
              TopicServiceGrpc.getServiceDescriptor(),
              GroupServiceGrpc.getServiceDescriptor(),
              OffsetServiceGrpc.getServiceDescriptor(),
              TransactionServiceGrpc.getServiceDescriptor(),
              TransactionPeerServiceGrpc.getServiceDescriptor(),
              QueuePeerServiceGrpc.getServiceDescriptor(),
              ClusterServiceGrpc.getServiceDescriptor(),
              ScrubServiceGrpc.getServiceDescriptor(),
              SecurityServiceGrpc.getServiceDescriptor(),
              RoleServiceGrpc.getServiceDescriptor(),
              ActivityServiceGrpc.getServiceDescriptor(),
              DiagnosticsServiceGrpc.getServiceDescriptor(),
              DeduplicationServiceGrpc.getServiceDescriptor(),
              DeduplicationPeerServiceGrpc.getServiceDescriptor(),
              SharedAppendPeerServiceGrpc.getServiceDescriptor(),
              ConnectionServiceGrpc.getServiceDescriptor(),
              BackupPeerServiceGrpc.getServiceDescriptor(),
              DiskServiceGrpc.getServiceDescriptor(),
              ImpactServiceGrpc.getServiceDescriptor(),
              CatalogPeerServiceGrpc.getServiceDescriptor(),
              RowPeerServiceGrpc.getServiceDescriptor(),
              NodeReportServiceGrpc.getServiceDescriptor(),
              AddressServiceGrpc.getServiceDescriptor(),
              RaftGroupServiceGrpc.getServiceDescriptor())
          .flatMap(service -> service.getMethods().stream())
          .collect(
              Collectors.toUnmodifiableMap(
                  method ->
                      ((PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessageClass(),
                  method -> method));

  private static final int DESCRIBE_MILLIS_MAX = 2_000;

  private final PeerChannels peers;
  private final Principal principal;

  public GrpcPeerClient(PeerChannels peers) {
    this(peers, Principal.ANONYMOUS);
  }

  private GrpcPeerClient(PeerChannels peers, Principal principal) {
    this.peers = peers;
    this.principal = principal;
  }

  @Override
  public PeerClient onBehalfOf(Principal client) {
    return new GrpcPeerClient(peers, client);
  }

  @Override
  public AppendStream openAppendStream(NodeId node) {
    peers.requireReachable(node);
    return new ProduceForward(node, channel(node));
  }

  @Override
  public RemoteFetch fetch(NodeId node, FetchSpec spec, FetchEvents events) {
    return FetchProxy.open(spec, channel(node), events);
  }

  @Override
  public CompletableFuture<List<OffsetResult>> listOffsets(NodeId node, List<OffsetQuery> queries) {
    ListOffsetsRequest.Builder request = ListOffsetsRequest.newBuilder().setForwarded(true);
    queries.forEach(query -> request.addPartitions(OffsetMessages.encode(query)));
    // Not cancelled with the client's call: a wide fetch makes one lookup per partition, and
    // cancelling them all would exceed the other node's limit on stream resets.
    Context detached = Context.current().fork();
    Context previous = detached.attach();
    try {
      return read(node, request.build(), ListOffsetsResponse.class)
          .thenApply(
              response -> response.getOffsetsList().stream().map(OffsetMessages::decode).toList());
    } finally {
      detached.detach(previous);
    }
  }

  @Override
  public CompletableFuture<ProducerGrant> allocateProducerId(NodeId node) {
    AllocateProducerIdRequest request =
        AllocateProducerIdRequest.newBuilder().setForwarded(true).build();
    return read(node, request, AllocateProducerIdResponse.class)
        .thenApply(response ->
            new ProducerGrant(
                response.getProducerId(),
                response.getProducerEpoch(),
                response.getBatchBytesMax()));
  }

  @Override
  public CompletableFuture<Void> commitOffsets(
      NodeId node, String group, List<OffsetCommit> offsets) {
    CommitOffsetsRequest.Builder request =
        CommitOffsetsRequest.newBuilder().setGroup(group).setForwarded(true);
    offsets.forEach(offset -> request.addOffsets(OffsetMessages.encode(offset)));
    return write(node, request.build(), CommitOffsetsResponse.class).thenApply(_ -> null);
  }

  @Override
  public CompletableFuture<DescribeClusterResponse> describe(NodeEndpoint node) {
    ManagedChannel channel = peers.dialer().channelTo(node).build();
    DescribeClusterRequest request = DescribeClusterRequest.newBuilder().setLocalOnly(true).build();
    return FutureObserver.<DescribeClusterResponse>call(observer ->
            ClusterServiceGrpc.newStub(channel)
                .withDeadlineAfter(DESCRIBE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .describeCluster(request, observer))
        .exceptionally(failure -> {
          throw new BrokerException(
              BrokerErrors.unavailable(
                  "node "
                      + node.id()
                      + " did not respond: "
                      + BrokerErrors.unwrap(failure).getMessage()));
        })
        .whenComplete((_, _) -> channel.shutdownNow());
  }

  @Override
  public <R extends Message> CompletableFuture<R> call(
      NodeId node,
      Message request,
      Class<R> response,
      int millisMax,
      Function<String, BrokerError> noResponse) {
    Channel channel;
    try {
      peers.requireReachable(node);
      channel = channel(node);
    } catch (BrokerException e) {
      return CompletableFuture.failedFuture(e);
    }
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(millisMax, TimeUnit.MILLISECONDS);
    return FutureObserver.<Message>call(observer ->
            ClientCalls.asyncUnaryCall(
                channel.newCall(method(request), options), request, observer))
        .handle((message, failure) -> {
          if (failure == null) {
            return response.cast(message);
          }
          Throwable cause = BrokerErrors.unwrap(failure);
          BrokerError carried = ErrorMapping.carried(cause);
          throw new BrokerException(
              carried != null
                  ? carried
                  : noResponse.apply("node " + node + " did not respond: " + cause.getMessage()));
        });
  }

  @Override
  public <R extends Message> CompletableFuture<R> callDetached(
      NodeId node,
      Message request,
      Class<R> response,
      int millisMax,
      Function<String, BrokerError> noResponse) {
    Context.CancellableContext detached = Context.ROOT.withCancellation();
    Context previous = detached.attach();
    CompletableFuture<R> call;
    try {
      call = call(node, request, response, millisMax, noResponse);
    } finally {
      detached.detach(previous);
    }
    // Dependent work must not inherit the context, which may be cancelled.
    CompletableFuture<R> result = new CompletableFuture<>();
    var _ =
        call.whenComplete((message, failure) ->
            Context.ROOT.run(() -> {
              if (failure == null) {
                result.complete(message);
              } else {
                result.completeExceptionally(failure);
              }
            }));
    // A response arrives before the end of its stream, which cancelling would then reset.
    var _ =
        result.whenComplete((_, _) -> {
          if (!call.isDone()) {
            detached.cancel(null);
          }
        });
    return result;
  }

  @Override
  public void close() {
    peers.close();
  }

  private Channel channel(NodeId node) {
    return NodeHeaders.onBehalfOf(principal, peers.channel(node));
  }

  @SuppressWarnings("unchecked") // The method was found by the class of the request.
  private static MethodDescriptor<Message, Message> method(Message request) {
    MethodDescriptor<?, ?> method = METHODS.get(request.getClass());
    if (method == null) {
      throw new IllegalArgumentException("expected a request, was " + request.getClass().getName());
    }
    return (MethodDescriptor<Message, Message>) method;
  }
}

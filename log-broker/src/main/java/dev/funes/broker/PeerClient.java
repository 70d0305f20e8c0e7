package dev.funes.broker;

import com.google.protobuf.Message;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.security.Principal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to other nodes. Thread-safe. A future fails with a {@link BrokerException}, which
 * holds the other node's error if it responded.
 */
public interface PeerClient extends AutoCloseable {
  /** The default time limit of a call. */
  int CALL_MILLIS_MAX = 10_000;

  /** An ordered stream of appends to one node. One thread at a time sends. */
  interface AppendStream {
    /** Never fails: if the stream breaks, the outcome of every append in flight is unknown. */
    CompletableFuture<AppendResult> send(AppendRequest request);

    boolean isBroken();

    void close();
  }

  /** A fetch from one node. It receives the next result only after the last one was taken. */
  interface RemoteFetch {
    /** Returns null if no result has arrived. */
    @Nullable FetchResult next();

    boolean isDone();

    void close();
  }

  /** Receives the events of a {@link RemoteFetch}, on network threads. */
  interface FetchEvents {
    /** A result has arrived, or the fetch has ended. */
    void changed();

    void failed(String topic, int partition, BrokerError error);
  }

  /** Returns a view whose requests carry a client's principal. It shares these connections. */
  PeerClient onBehalfOf(Principal principal);

  /** Throws {@link BrokerException} if the node is not in the cluster. */
  AppendStream openAppendStream(NodeId node);

  /** Throws {@link BrokerException} if the node is not in the cluster. */
  RemoteFetch fetch(NodeId node, FetchSpec spec, FetchEvents events);

  CompletableFuture<List<OffsetResult>> listOffsets(NodeId node, List<OffsetQuery> queries);

  CompletableFuture<ProducerGrant> allocateProducerId(NodeId node);

  CompletableFuture<Void> commitOffsets(NodeId node, String group, List<OffsetCommit> offsets);

  /** Asks a node that need not be in the cluster to describe itself. Takes at most two seconds. */
  CompletableFuture<DescribeClusterResponse> describe(NodeEndpoint node);

  /**
   * Makes an administrative call. The type of the request selects the operation.
   *
   * @param noResponse creates the error if the node does not respond
   */
  <R extends Message> CompletableFuture<R> call(
      NodeId node,
      Message request,
      Class<R> response,
      int millisMax,
      Function<String, BrokerError> noResponse);

  /**
   * Like {@link #call}, but independent of the client's request that the calling thread serves.
   * Cancelling the result, or completing it, cancels the call.
   */
  <R extends Message> CompletableFuture<R> callDetached(
      NodeId node,
      Message request,
      Class<R> response,
      int millisMax,
      Function<String, BrokerError> noResponse);

  /** Makes a call that changes nothing, so it is safe to retry if the node does not respond. */
  default <R extends Message> CompletableFuture<R> read(
      NodeId node, Message request, Class<R> response) {
    return call(node, request, response, CALL_MILLIS_MAX, BrokerErrors::unavailable);
  }

  /** Makes a call whose outcome is unknown if the node does not respond. */
  default <R extends Message> CompletableFuture<R> write(
      NodeId node, Message request, Class<R> response) {
    return call(node, request, response, CALL_MILLIS_MAX, BrokerErrors::unknownOutcome);
  }

  @Override
  void close();
}

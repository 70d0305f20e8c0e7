package dev.funes.broker;

import dev.funes.cluster.NodeId;
import dev.funes.proto.v1.RecallRowsRequest;
import dev.funes.proto.v1.RecallRowsResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Ends the holder of stored rows, such as the connection of a session that is taken over or
 * deleted. It checks no permissions, so listeners must not expose it.
 */
public interface HolderApi {
  /** Asks a node to end one of its holders. Fails if that takes more than two seconds. */
  CompletableFuture<Void> recall(NodeId node, String holder);

  /** Serves another node's {@link #recall}. */
  CompletableFuture<RecallRowsResponse> recallHere(RecallRowsRequest request);

  /** Sets how this node ends one of its holders. */
  void onRecall(Function<String, CompletableFuture<Void>> end);
}

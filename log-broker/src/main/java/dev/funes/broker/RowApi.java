package dev.funes.broker;

import dev.funes.cluster.NodeId;
import dev.funes.proto.v1.AccessRowsRequest;
import dev.funes.proto.v1.AccessRowsResponse;
import dev.funes.proto.v1.RowTable;
import dev.funes.proto.v1.TableRow;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Replicated tables of opaque rows, for the services of a node. It checks no permissions, so
 * listeners must not expose it. {@code row.proto} describes the operations.
 */
public interface RowApi {
  int shardCount();

  /** Returns the shard for the rows that belong to a name. */
  int shardOf(String name);

  boolean leads(int shard);

  /** Runs a linearizable operation on the shard's leader. It is safe to repeat after a failure. */
  CompletableFuture<AccessRowsResponse> access(AccessRowsRequest request);

  /** Scans this node's replica, which may be stale. Returns no rows if there is none. */
  List<TableRow> peek(RowTable table, int shard, AccessRowsRequest.Scan scan);

  /** Asks a node to end a holder of rows. Fails if that takes more than two seconds. */
  CompletableFuture<Void> recall(NodeId node, String holder);

  /** Sets how this node ends one of its holders. */
  void onRecall(Function<String, CompletableFuture<Void>> end);

  /** The size of the largest shard that has a replica on this node. */
  long largestShardBytes(RowTable table);

  /** The size of the largest account in a shard that has a replica on this node. */
  long largestAccountBytes(RowTable table);
}

package dev.funes.broker.transaction;

import com.google.protobuf.Message;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.TaskClock;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Outcome;
import dev.funes.time.ClusterTime;
import dev.funes.transaction.TransactionRows;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the transaction coordinator needs from its node, so that a simulation can replace the
 * cluster. Thread-safe. Futures fail with a {@link dev.funes.broker.BrokerException}.
 */
public interface CoordinatorNode {
  /** The node's replica of a data Raft group. */
  interface Group {
    RaftGroupId id();

    /** A deposed leader may not know it yet. */
    boolean leads();

    /** The transactional ids as this replica has applied them. */
    TransactionRows rows();

    /** Completes on the apply thread, and never fails. */
    CompletableFuture<Outcome> propose(Command command);

    /** Completes once this replica has applied everything that was committed before the call. */
    CompletableFuture<Void> readBarrier();
  }

  NodeId self();

  /** The metadata as this node has applied it. */
  ClusterView view();

  /** The metadata after a read barrier. */
  CompletableFuture<ClusterView> syncedView();

  /** Like {@link #syncedView}, but settles for {@link #view} if the barrier is slow or fails. */
  CompletableFuture<ClusterView> syncedViewOrStale();

  /** Empty if the queue has been deleted. */
  Optional<String> queueName(long queueId);

  List<Group> groups();

  /** Returns null if this node has no replica. */
  @Nullable Group group(RaftGroupId id);

  /** The presumed leader; null if there is none. */
  @Nullable NodeId leader(RaftGroupId id);

  /** See {@link dev.funes.broker.routing.LeaderRouter#route}. */
  <T> CompletableFuture<T> route(
      RaftGroupId id,
      boolean forwarded,
      Supplier<CompletableFuture<T>> here,
      Function<NodeId, CompletableFuture<T>> there);

  /** Makes a repeatable call as this node. It fails with UNAVAILABLE if no response arrives. */
  <R extends Message> CompletableFuture<R> call(
      NodeId node, Message request, Class<R> response, int millisMax);

  /** Forwards a client's read. It fails with UNAVAILABLE if no response arrives. */
  <R extends Message> CompletableFuture<R> read(
      RequestContext client, NodeId node, Message request, Class<R> response);

  /** Forwards a client's write. It fails with UNKNOWN_OUTCOME if no response arrives. */
  <R extends Message> CompletableFuture<R> write(
      RequestContext client, NodeId node, Message request, Class<R> response);

  /** For work that never blocks. */
  Executor executor();

  TaskClock clock();

  ClusterTime time();

  default Placement placement() {
    return view().placement();
  }
}

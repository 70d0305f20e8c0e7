package dev.funes.broker.transaction;

import com.google.protobuf.Message;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.PeerClient;
import dev.funes.broker.RequestContext;
import dev.funes.broker.routing.ReadBarriers;
import dev.funes.broker.routing.Routing;
import dev.funes.broker.transaction.CoordinatorNode.Group;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.TaskClock;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.data.DataGroup;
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
 * The {@link CoordinatorNode} of a running node.
 *
 * @param peers makes calls with the identity of this node
 */
public record LiveCoordinatorNode(
    Routing routing, PeerClient peers, ClusterTime time, Executor executor)
    implements CoordinatorNode {

  private record LiveGroup(DataGroup data, ReadBarriers barriers) implements Group {
    @Override
    public RaftGroupId id() {
      return data.id();
    }

    @Override
    public boolean leads() {
      return data.leads();
    }

    @Override
    public TransactionRows rows() {
      return new TransactionRows(data.state().rows());
    }

    @Override
    public CompletableFuture<Outcome> propose(Command command) {
      return data.propose(command);
    }

    @Override
    public CompletableFuture<Void> readBarrier() {
      return barriers.read(data.id());
    }
  }

  @Override
  public NodeId self() {
    return routing.replica().self();
  }

  @Override
  public ClusterView view() {
    return routing.replica().view();
  }

  @Override
  public CompletableFuture<ClusterView> syncedView() {
    return routing.barriers().view();
  }

  @Override
  public CompletableFuture<ClusterView> syncedViewOrStale() {
    return routing.barriers().viewOrStale();
  }

  @Override
  public Optional<String> queueName(long queueId) {
    return Optional.ofNullable(routing.replica().metadata().catalog().get(queueId))
        .map(queue -> queue.key().name());
  }

  @Override
  public List<Group> groups() {
    return routing.replica().dataGroups().stream().map(this::live).toList();
  }

  @Override
  public @Nullable Group group(RaftGroupId id) {
    DataGroup data = routing.replica().dataGroup(id);
    return data == null ? null : live(data);
  }

  @Override
  public @Nullable NodeId leader(RaftGroupId id) {
    return routing.leaders().of(id);
  }

  @Override
  public <T> CompletableFuture<T> route(
      RaftGroupId id,
      boolean forwarded,
      Supplier<CompletableFuture<T>> here,
      Function<NodeId, CompletableFuture<T>> there) {
    return routing.router().route(id, forwarded, here, there);
  }

  @Override
  public <R extends Message> CompletableFuture<R> call(
      NodeId node, Message request, Class<R> response, int millisMax) {
    return peers.call(node, request, response, millisMax, BrokerErrors::unavailable);
  }

  @Override
  public <R extends Message> CompletableFuture<R> read(
      RequestContext client, NodeId node, Message request, Class<R> response) {
    return client.peers().read(node, request, response);
  }

  @Override
  public <R extends Message> CompletableFuture<R> write(
      RequestContext client, NodeId node, Message request, Class<R> response) {
    return client.peers().write(node, request, response);
  }

  @Override
  public TaskClock clock() {
    return TaskClock.SYSTEM;
  }

  private Group live(DataGroup data) {
    return new LiveGroup(data, routing.barriers());
  }
}

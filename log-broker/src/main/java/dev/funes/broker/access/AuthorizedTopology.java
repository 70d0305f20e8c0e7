package dev.funes.broker.access;

import dev.funes.broker.NamedPartition;
import dev.funes.broker.NodeStorage;
import dev.funes.broker.PartitionTransaction;
import dev.funes.broker.RequestContext;
import dev.funes.broker.Topology;
import dev.funes.broker.TopologyApi;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.proto.v1.NodeReportResponse;
import dev.funes.security.Operation;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Authorizes {@link TopologyApi}. Every principal may learn the nodes and the leaders. */
final class AuthorizedTopology implements TopologyApi {
  private final TopologyApi topology;
  private final AccessGuard guard;

  AuthorizedTopology(TopologyApi topology, AccessGuard guard) {
    this.topology = topology;
    this.guard = guard;
  }

  @Override
  public CompletableFuture<Topology> describe(RequestContext context) {
    return topology.describe(context).thenApply(known -> only(known, _ -> false, false));
  }

  @Override
  public CompletableFuture<Topology> describeTopics(
      RequestContext context, Collection<String> expected) {
    return guard
        .authorizer()
        .ready(context)
        .handle((_, failure) -> failure == null)
        .thenCombine(
            topology.describeTopics(context, expected),
            (ready, known) ->
                ready && guard.authorizer().allowsAll(context)
                    ? known
                    : only(known, guard.visibleTopics(context), ready));
  }

  @Override
  public CompletableFuture<NodeStorage> storage(RequestContext context) {
    return guard
        .call(
            context,
            RequiredPermission.onCluster(Operation.DESCRIBE),
            () -> topology.storage(context))
        .thenApply(all -> {
          ClusterView view = guard.authorizer().view().withOnly(guard.visibleTopics(context));
          Map<PartitionId, Long> sizes = new HashMap<>(all.partitionBytes());
          sizes.keySet().removeIf(partition -> view.topic(partition.topicId()) == null);
          return new NodeStorage(all.directory(), all.totalBytes(), all.freeBytes(), sizes);
        });
  }

  @Override
  public CompletableFuture<List<PartitionTransaction>> openTransactions(
      RequestContext context, NamedPartition partition) {
    return guard.call(
        context,
        RequiredPermission.onTopic(Operation.READ, partition.topic()),
        () -> topology.openTransactions(context, partition));
  }

  @Override
  public boolean isCatchingUp() {
    return topology.isCatchingUp();
  }

  @Override
  public boolean servesClients(NodeId node) {
    return topology.servesClients(node);
  }

  /** Only a service for nodes returns the report, and it names no topic or group. */
  @Override
  public NodeReportResponse report() {
    return topology.report();
  }

  private static Topology only(Topology known, Predicate<String> topics, boolean complete) {
    return new Topology(
        known.self(),
        known.view().withOnly(topics),
        known.isViewCurrent() && complete,
        known.reachable(),
        known.unreachable(),
        known.raftGroups());
  }
}

package dev.funes.broker.topology;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.NodeStorage;
import dev.funes.broker.PartitionTransaction;
import dev.funes.broker.PeerClient;
import dev.funes.broker.RequestContext;
import dev.funes.broker.Retry;
import dev.funes.broker.Topology;
import dev.funes.broker.TopologyApi;
import dev.funes.broker.routing.ReadBarriers;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.HostPort;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.PollRounds;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Scheduler;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.NodeReportRequest;
import dev.funes.proto.v1.NodeReportResponse;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.replication.node.Replica;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Implements {@link TopologyApi} by polling the other nodes. Requests trigger polls, so that
 * clients find a new leader at once. A timer keeps the reports recent for when a node is slow to
 * respond.
 */
public final class NodeReports implements TopologyApi {
  private static final int POLL_MILLIS = 1_000;

  /** Kept short because clients that look for a new leader need a response during an election. */
  private static final int BARRIER_MILLIS_MAX = 1_000;

  private static final int UNKNOWN_TOPIC_BARRIER_MILLIS_MAX = 10_000;

  private final Replica replica;
  private final ReadBarriers barriers;
  private final PeerClient peers;
  private final Executor executor;
  private final OwnReport own;
  private final PartitionTransactions transactions;
  private final boolean hasListeners;
  private final Map<NodeId, PeerReport> others = new ConcurrentHashMap<>();

  public NodeReports(
      Routing routing, PeerClient peers, List<ListenerAddress> listeners, Executor executor) {
    this.replica = routing.replica();
    this.barriers = routing.barriers();
    this.peers = peers;
    this.executor = executor;
    this.own = new OwnReport(replica, listeners);
    this.transactions = new PartitionTransactions(routing);
    this.hasListeners = !listeners.isEmpty();
  }

  /** Starts the periodic polls. A node without optional listeners has no use for them. */
  public void start(Scheduler timer) {
    if (hasListeners) {
      PollRounds rounds = new PollRounds(replica.self());
      timer.nowAndEvery(
          "poll node reports",
          POLL_MILLIS,
          () -> {
            var _ = refresh(rounds.next(replica.placement()));
          });
    }
  }

  @Override
  public CompletableFuture<Topology> describe(RequestContext context) {
    return refresh().thenApplyAsync(_ -> topology(false), executor);
  }

  @Override
  public CompletableFuture<Topology> describeTopics(
      RequestContext context, Collection<String> expected) {
    ClusterView view = replica.view();
    boolean knowsAll = expected.stream().allMatch(name -> view.topic(name) != null);
    // A node that has not joined yet cannot expect a leader soon.
    boolean awaitsList = expected.isEmpty() && barriers.isCatchingUp() && view.members().founded();
    boolean isPatient = !knowsAll || awaitsList;
    return (isPatient ? awaitCurrentView() : barriers.view())
        .handle((_, failure) -> failure == null)
        .completeOnTimeout(
            false,
            isPatient ? UNKNOWN_TOPIC_BARRIER_MILLIS_MAX : BARRIER_MILLIS_MAX,
            TimeUnit.MILLISECONDS)
        .thenCompose(isCurrent -> refresh().thenApplyAsync(_ -> topology(isCurrent), executor));
  }

  /**
   * A barrier fails at once during an election, or before the leader has reached a new node.
   * Kafka's admin client would not retry the resulting error.
   */
  private CompletableFuture<ClusterView> awaitCurrentView() {
    return Retry.forMillis(UNKNOWN_TOPIC_BARRIER_MILLIS_MAX)
        .on(executor)
        .until(() -> topology(false).isInMinority())
        .idempotent(barriers::view);
  }

  @Override
  public CompletableFuture<NodeStorage> storage(RequestContext context) {
    return barriers.viewOrStale().thenApplyAsync(this::storage, executor);
  }

  @Override
  public CompletableFuture<List<PartitionTransaction>> openTransactions(
      RequestContext context, NamedPartition partition) {
    return transactions.of(partition);
  }

  @Override
  public NodeReportResponse report() {
    return own.build(own.statuses());
  }

  @Override
  public boolean isCatchingUp() {
    return barriers.isCatchingUp();
  }

  @Override
  public boolean servesClients(NodeId node) {
    return replica.monitor().paths().servesClients(node);
  }

  private NodeStorage storage(ClusterView view) {
    Map<PartitionId, Long> sizes = new HashMap<>();
    view.topics().stream()
        .flatMap(Topic::partitions)
        .forEach(partition -> {
          if (replica.isHere(view.placement().raftGroupOf(partition))) {
            PartitionLog log = replica.log(partition);
            sizes.put(partition, log == null ? 0 : log.sizeBytes());
          }
        });
    Path directory = replica.dataDirectory();
    return new NodeStorage(
        directory,
        directory.toFile().getTotalSpace(),
        replica.diskReserve().own().freeBytes(),
        sizes);
  }

  private CompletableFuture<Void> refresh() {
    return refresh(replica.placement().nodes().stream().map(NodeEndpoint::id).toList());
  }

  private CompletableFuture<Void> refresh(List<NodeId> nodes) {
    Placement placement = replica.placement();
    others.keySet().removeIf(node -> placement.node(node) == null);
    return CompletableFuture.allOf(
        nodes.stream()
            .filter(node -> !node.equals(replica.self()))
            .map(node ->
                others
                    .computeIfAbsent(
                        node,
                        _ ->
                            new PeerReport(
                                () -> poll(node), () -> replica.monitor().paths().callFailed(node)))
                    .refresh(placement.nodes().size()))
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<NodeReportResponse> poll(NodeId node) {
    return peers
        .call(
            node,
            NodeReportRequest.getDefaultInstance(),
            NodeReportResponse.class,
            PeerReport.RESPONSE_MILLIS_MAX,
            BrokerErrors::unavailable)
        .thenApply(report -> {
          if (report.getNodeId() != node.value()
              || !report.getClusterId().equals(replica.placement().clusterId())) {
            throw new BrokerException(
                BrokerErrors.unavailable("another node has the address of node " + node));
          }
          replica
              .monitor()
              .paths()
              .callSucceeded(
                  node,
                  report.getUnreachedNodeIdsList().stream()
                      .map(NodeId::new)
                      .collect(Collectors.toSet()));
          return report;
        });
  }

  private Topology topology(boolean isViewCurrent) {
    ClusterView view = replica.view();
    List<RaftGroupStatus> local = own.statuses();
    List<NodeReportResponse> reports =
        Stream.concat(
                Stream.of(own.build(local)),
                others.values().stream().map(PeerReport::latest).filter(Objects::nonNull))
            .toList();
    Map<NodeId, Map<String, HostPort>> reachable = new TreeMap<>();
    for (NodeReportResponse report : reports) {
      reachable.put(new NodeId(report.getNodeId()), addresses(report));
    }
    Map<NodeId, Map<String, HostPort>> unreachable = new TreeMap<>();
    others.forEach((node, peer) -> {
      NodeReportResponse last = peer.lastReceived();
      if (last != null && !reachable.containsKey(node)) {
        unreachable.put(node, addresses(last));
      }
    });
    LeaderClaims claims = new LeaderClaims(reports, local);
    Map<RaftGroupId, Topology.Replicas> raftGroups = new HashMap<>();
    for (RaftGroupId group : view.placement().dataRaftGroups()) {
      raftGroups.put(group, claims.replicas(group, view.placement().replicas(group)));
    }
    return new Topology(replica.self(), view, isViewCurrent, reachable, unreachable, raftGroups);
  }

  private static Map<String, HostPort> addresses(NodeReportResponse report) {
    Map<String, HostPort> addresses = new HashMap<>();
    for (var listener : report.getListenersList()) {
      addresses.put(listener.getName(), new HostPort(listener.getHost(), listener.getPort()));
    }
    return addresses;
  }
}

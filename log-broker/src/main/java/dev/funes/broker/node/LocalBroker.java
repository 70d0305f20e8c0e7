package dev.funes.broker.node;

import dev.funes.broker.ActivityApi;
import dev.funes.broker.AuditLog;
import dev.funes.broker.Authenticator;
import dev.funes.broker.Authorizer;
import dev.funes.broker.Broker;
import dev.funes.broker.CatalogApi;
import dev.funes.broker.CatalogPeerApi;
import dev.funes.broker.ClassicGroupApi;
import dev.funes.broker.ClusterApi;
import dev.funes.broker.Connection;
import dev.funes.broker.DeduplicationApi;
import dev.funes.broker.DiagnosticsApi;
import dev.funes.broker.ExchangeApi;
import dev.funes.broker.GroupApi;
import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.LogApi;
import dev.funes.broker.MetricsApi;
import dev.funes.broker.NodeSecurity;
import dev.funes.broker.NodeService;
import dev.funes.broker.OffsetApi;
import dev.funes.broker.PeerClient;
import dev.funes.broker.QueueApi;
import dev.funes.broker.QueueLookup;
import dev.funes.broker.QueuePeerApi;
import dev.funes.broker.RowApi;
import dev.funes.broker.RowPeerApi;
import dev.funes.broker.SchemaApi;
import dev.funes.broker.SchemaCheck;
import dev.funes.broker.SecurityApi;
import dev.funes.broker.TopicApi;
import dev.funes.broker.TopologyApi;
import dev.funes.broker.TransactionApi;
import dev.funes.broker.TransactionPeerApi;
import dev.funes.broker.access.AccessControl;
import dev.funes.broker.activity.ClusterActivity;
import dev.funes.broker.activity.QueueMeters;
import dev.funes.broker.audit.FileAuditLog;
import dev.funes.broker.authentication.NodeAuthenticator;
import dev.funes.broker.catalog.CatalogOperations;
import dev.funes.broker.classic.ClassicOperations;
import dev.funes.broker.cluster.ClusterAdmin;
import dev.funes.broker.cluster.SecurityStatus;
import dev.funes.broker.coordinator.Coordinator;
import dev.funes.broker.dedup.Deduplication;
import dev.funes.broker.diagnostics.Diagnostics;
import dev.funes.broker.exchange.ExchangeOperations;
import dev.funes.broker.group.GroupOperations;
import dev.funes.broker.group.OffsetOperations;
import dev.funes.broker.log.FetchContext;
import dev.funes.broker.log.LogOperations;
import dev.funes.broker.metrics.MonitoredNode;
import dev.funes.broker.metrics.NodeMetrics;
import dev.funes.broker.queue.NodeQueues;
import dev.funes.broker.queue.catalog.QueueDefinitions;
import dev.funes.broker.queue.engine.QueueEngine;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.broker.quota.ConnectionQuota;
import dev.funes.broker.quota.NodeLoad;
import dev.funes.broker.quota.PrincipalQuotas;
import dev.funes.broker.routing.FeatureGate;
import dev.funes.broker.routing.Routing;
import dev.funes.broker.rows.RowOperations;
import dev.funes.broker.schema.SchemaOperations;
import dev.funes.broker.schema.TopicValues;
import dev.funes.broker.security.SecurityAdmin;
import dev.funes.broker.topic.TopicAdmin;
import dev.funes.broker.topology.NodeReports;
import dev.funes.broker.traffic.Traffic;
import dev.funes.broker.transaction.TransactionCoordinator;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.FatalHandler;
import dev.funes.replication.node.Replica;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The broker of this node. It owns the coordinators, the request threads, the background tasks and
 * the listeners.
 */
public final class LocalBroker implements Broker, AutoCloseable {
  private final Replica replica;
  private final BrokerLimits limits;
  private final @Nullable NodeSecurity security;
  private final PeerNetwork network;
  private final InstantSource clock;
  private final BrokerThreads threads = BrokerThreads.start();
  private final @Nullable FileAuditLog audit;
  private final NodeLoad load;
  private final PeerClient peers;
  private final Coordinator coordinator;
  private final FeatureGate features;
  private final NodeAuthenticator authenticator;
  private final AccessControl access;
  private final Traffic traffic;
  private final TransactionCoordinator transactions;
  private final LogApi log;
  private final Deduplication deduplication;
  private final TopicApi topics;
  private final CatalogOperations catalog;
  private final TopicValues values;
  private final SchemaApi schemas;
  private final RowOperations rows;
  private final QueueDefinitions queueDefinitions;
  private final QueueEngine queueEngine;
  private final NodeQueues queues;
  private final GroupApi groups;
  private final ClassicOperations classicGroups;
  private final OffsetApi offsets;
  private final ClusterAdmin cluster;
  private final NodeReports reports;
  private final SecurityApi securityAdmin;
  private final NodeMetrics metrics;
  private final ClusterActivity activity;
  private final Diagnostics diagnostics;
  private final List<Listener.Running> listeners = new CopyOnWriteArrayList<>();
  private final List<NodeService.Running> services = new CopyOnWriteArrayList<>();

  /**
   * The broker closes the network, but not the replica.
   *
   * @param security null if security is off
   * @param initialFeatureLevel see {@link FeatureGate#initialLevel}
   * @param initialRebalanceDelayMillis how long the first rebalance of an empty classic group waits
   */
  public LocalBroker(
      Replica replica,
      PrometheusMeterRegistry registry,
      BrokerLimits limits,
      @Nullable NodeSecurity security,
      SecurityStatus securityStatus,
      List<ListenerAddress> addresses,
      PeerNetwork network,
      InstantSource clock,
      int initialFeatureLevel,
      long initialRebalanceDelayMillis) {
    this.replica = replica;
    this.limits = limits;
    this.security = security;
    this.network = network;
    this.clock = clock;
    this.audit = security == null ? null : new FileAuditLog(security.auditLog(), clock);
    this.load =
        new NodeLoad(
            limits,
            new PrincipalQuotas(
                () -> replica.view().security(),
                security == null ? Set.of() : security.superUsers(),
                System::nanoTime,
                threads.requests()));
    this.peers = network.newClient();
    Routing routing = Routing.of(replica, threads.requests(), initialFeatureLevel);
    this.features = routing.features();
    this.catalog = new CatalogOperations(routing, peers, threads.requests());
    this.values = new TopicValues(routing, registry, threads.schemas());
    this.rows = new RowOperations(routing, peers, threads.fetches());
    this.queueDefinitions = new QueueDefinitions(routing, catalog, peers, clock);
    this.queueEngine =
        new QueueEngine(
            routing,
            queueDefinitions.lookup(),
            threads.fetches(),
            threads.filters(),
            values,
            clock);
    this.queues =
        new NodeQueues(
            routing,
            queueDefinitions,
            queueEngine,
            network::newClient,
            load.fetches(),
            threads.requests(),
            clock);
    this.authenticator = new NodeAuthenticator(security, routing, audit(), clock);
    this.access = new AccessControl(routing, security, authenticator, audit());
    this.coordinator = Coordinator.start(replica, clock, access.topicVisibility());
    this.traffic = new Traffic(registry, replica::view, load);
    this.transactions =
        new TransactionCoordinator(routing, peers, limits, registry, clock, threads.requests());

    this.log =
        traffic.measure(
            access.protect(
                new LogOperations(
                    routing,
                    transactions.enlister(),
                    values,
                    limits,
                    new FetchContext(threads.fetches(), threads.filters(), values, load.fetches()),
                    audit(),
                    clock,
                    threads.requests())));
    this.deduplication =
        new Deduplication(routing, peers, values, registry, clock, threads.fetches());
    this.schemas =
        access.protect(
            new SchemaOperations(
                routing, catalog, values, access.authorizer(), threads.registry()));
    TopicAdmin topicAdmin = new TopicAdmin(routing);
    this.topics = access.protect(topicAdmin);
    this.classicGroups = new ClassicOperations(routing, clock, initialRebalanceDelayMillis);
    GroupOperations groupOperations =
        new GroupOperations(routing, coordinator, classicGroups, clock, threads.requests());
    this.groups = access.protect(groupOperations, coordinator);
    this.offsets =
        access.protect(new OffsetOperations(routing, coordinator, transactions.enlister()));
    this.securityAdmin =
        access.protect(
            new SecurityAdmin(
                routing, peers, access.authorizer(), security, clock, threads.requests()));
    this.reports = new NodeReports(routing, peers, addresses, threads.requests());
    this.cluster = new ClusterAdmin(routing, peers, version(), addresses, securityStatus);
    MonitoredNode monitored =
        new MonitoredNode(
            registry,
            routing,
            peers,
            load,
            topicAdmin,
            groupOperations,
            cluster,
            reports,
            clock,
            threads.requests());
    QueueMeters queueMeters = new QueueMeters(registry);
    this.metrics = new NodeMetrics(monitored, () -> queueMeters.update(queueEngine.figures()));
    this.activity = new ClusterActivity(monitored, traffic, access.authorizer());
    this.diagnostics = new Diagnostics(monitored, this);
  }

  /**
   * Starts every listener on the class path, and then the background tasks. The caller closes the
   * broker if this fails.
   *
   * @param components see {@link ListenerContext#component}
   * @param dataId the id of this node's data directory
   * @param fatal is called if the cluster knows this node with a different data directory
   * @throws IOException if a listener cannot bind its port, or the audit log cannot be opened
   */
  public void start(List<Object> components, String dataId, FatalHandler fatal) throws IOException {
    if (audit != null) {
      audit.start();
    }
    ListenerContext context =
        new ListenerContext(this, threads.requests(), threads.timer(), clock, components);
    for (NodeService service : NodeService.installed()) {
      services.add(service.start(context, replica.self()));
      context = context.with(services.getLast());
    }
    for (Listener listener : Listener.installed()) {
      listener.start(context).ifPresent(listeners::add);
    }
    if (listeners.isEmpty()) {
      throw new IOException(
          "no listener was found: the class path lacks META-INF/services/"
              + Listener.class.getName());
    }
    replica.scrubber().begin(network.batches());
    replica.copyCheckpointsFrom(network.checkpoints());
    replica.connect(network.replicas());
    authenticator.start(threads.timer());
    load.start(threads.timer());
    access.start(threads.timer());
    reports.start(threads.timer());
    metrics.start(threads.timer());
    deduplication.start(threads.timer());
    activity.start();
    transactions.start();
    queueEngine.start();
    queues.start(threads.timer());
    cluster.startTasks(threads.timer(), dataId, fatal);
  }

  @Override
  public Connection connect(String listener, String host) {
    traffic.register(listener);
    return new Connection(listener, host, new ConnectionQuota(load, listener), network.newClient());
  }

  @Override
  public LogApi log() {
    return log;
  }

  @Override
  public DeduplicationApi deduplication() {
    return traffic.measure(deduplication);
  }

  @Override
  public TopicApi topics() {
    return topics;
  }

  @Override
  public CatalogApi catalog() {
    return catalog;
  }

  @Override
  public CatalogPeerApi catalogPeers() {
    return catalog;
  }

  @Override
  public RowApi rows() {
    return rows;
  }

  @Override
  public RowPeerApi rowPeers() {
    return rows;
  }

  @Override
  public QueueLookup queueLookup() {
    return queueDefinitions.lookup();
  }

  @Override
  public GroupApi groups() {
    return groups;
  }

  @Override
  public ClassicGroupApi classicGroups() {
    return access.protect(classicGroups);
  }

  @Override
  public OffsetApi offsets() {
    return offsets;
  }

  @Override
  public TransactionApi transactions() {
    return access.protect(transactions.operations());
  }

  @Override
  public TransactionPeerApi transactionPeers() {
    return transactions;
  }

  @Override
  public QueueApi queues() {
    return access.protect(queues);
  }

  @Override
  public QueuePeerApi queuePeers() {
    return queueEngine;
  }

  @Override
  public ExchangeApi exchanges() {
    return new ExchangeOperations(catalog(), authorizer());
  }

  @Override
  public SchemaApi schemas() {
    return schemas;
  }

  @Override
  public SchemaCheck schemaCheck() {
    return values;
  }

  @Override
  public ClusterApi cluster() {
    return access.protect(cluster);
  }

  @Override
  public SecurityApi security() {
    return securityAdmin;
  }

  @Override
  public TopologyApi topology() {
    return access.protect(reports);
  }

  @Override
  public MetricsApi metrics() {
    return access.protect(metrics);
  }

  @Override
  public ActivityApi activity() {
    return access.protect(activity);
  }

  @Override
  public DiagnosticsApi diagnostics() {
    return access.protect(diagnostics);
  }

  @Override
  public BrokerLimits limits() {
    return limits;
  }

  @Override
  public AuditLog audit() {
    return audit == null ? AuditLog.NONE : audit;
  }

  @Override
  public Authorizer authorizer() {
    return access.authorizer();
  }

  @Override
  public Authenticator authenticator() {
    return authenticator;
  }

  @Override
  public Optional<NodeSecurity> nodeSecurity() {
    return Optional.ofNullable(security);
  }

  @Override
  public ClusterView view() {
    return replica.view();
  }

  @Override
  public boolean isServing() {
    return replica.leader(RaftGroupId.METADATA) != null;
  }

  /** True while a new cluster has not reached its initial feature level on this node. */
  public boolean isRaisingFeatureLevel() {
    return features.isRaising();
  }

  /** Ends the requests in flight within a few seconds. */
  @Override
  public void close() {
    listeners.forEach(Listener.Running::announceShutdown);
    coordinator.close(); // Before the connections close, so that members are told to move.
    classicGroups.close();
    listeners.forEach(Listener.Running::close);
    services.forEach(NodeService.Running::close);
    queueEngine.close();
    queues.close();
    transactions.close();
    catalog.close();
    activity.close();
    metrics.close();
    authenticator.close();
    peers.close();
    network.close();
    threads.close();
    if (audit != null) {
      audit.close();
    }
  }

  private static String version() {
    String version = LocalBroker.class.getPackage().getImplementationVersion();
    return version == null ? "development" : version;
  }
}

package dev.funes.broker.node;

import dev.funes.broker.AuditLog;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.ConnectionApi;
import dev.funes.broker.GroupApi;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.LogApi;
import dev.funes.broker.NodeSecurity;
import dev.funes.broker.OffsetApi;
import dev.funes.broker.PeerClient;
import dev.funes.broker.PolicyApi;
import dev.funes.broker.ProtectedNames;
import dev.funes.broker.RemovalApi;
import dev.funes.broker.RoleApi;
import dev.funes.broker.SchemaApi;
import dev.funes.broker.SecurityApi;
import dev.funes.broker.TopicApi;
import dev.funes.broker.access.AccessControl;
import dev.funes.broker.activity.AbandonedMeters;
import dev.funes.broker.activity.ClusterActivity;
import dev.funes.broker.activity.QueueMeters;
import dev.funes.broker.activity.SampledLoads;
import dev.funes.broker.audit.FileAuditLog;
import dev.funes.broker.authentication.NodeAuthenticator;
import dev.funes.broker.backup.Backups;
import dev.funes.broker.catalog.CatalogOperations;
import dev.funes.broker.cluster.ClusterAdmin;
import dev.funes.broker.cluster.SecurityStatus;
import dev.funes.broker.connection.ClusterConnections;
import dev.funes.broker.connection.NodeSockets;
import dev.funes.broker.dedup.Deduplication;
import dev.funes.broker.dependants.ChangeGuard;
import dev.funes.broker.group.AddedPartitions;
import dev.funes.broker.group.GroupOperations;
import dev.funes.broker.group.IdleGroups;
import dev.funes.broker.group.OffsetOperations;
import dev.funes.broker.group.UnreadTopics;
import dev.funes.broker.group.classic.ClassicOperations;
import dev.funes.broker.group.coordinator.GroupCoordinator;
import dev.funes.broker.impact.ImpactOperations;
import dev.funes.broker.impact.ImpactSources;
import dev.funes.broker.log.FetchContext;
import dev.funes.broker.log.LogOperations;
import dev.funes.broker.metrics.MonitoredNode;
import dev.funes.broker.metrics.NodeMetrics;
import dev.funes.broker.migration.StartMigration;
import dev.funes.broker.move.MoveMeters;
import dev.funes.broker.move.PartitionMoveOperations;
import dev.funes.broker.move.PartitionMover;
import dev.funes.broker.policy.PolicyOperations;
import dev.funes.broker.protection.Protection;
import dev.funes.broker.queue.NodeQueues;
import dev.funes.broker.queue.catalog.QueueDefinitions;
import dev.funes.broker.queue.engine.QueueEngine;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.broker.quota.ConnectionQuota;
import dev.funes.broker.quota.NodeLoad;
import dev.funes.broker.quota.PrincipalQuotas;
import dev.funes.broker.quota.SpoolFile;
import dev.funes.broker.retention.HeldSpace;
import dev.funes.broker.routing.FeatureGate;
import dev.funes.broker.routing.MetadataPropagation;
import dev.funes.broker.routing.Routing;
import dev.funes.broker.rows.HolderRecalls;
import dev.funes.broker.rows.RowOperations;
import dev.funes.broker.schema.RecordDecoders;
import dev.funes.broker.schema.SchemaOperations;
import dev.funes.broker.schema.TopicValues;
import dev.funes.broker.security.RoleOperations;
import dev.funes.broker.security.SecurityOperations;
import dev.funes.broker.select.BlockFilters;
import dev.funes.broker.select.TimeBounds;
import dev.funes.broker.topic.TopicAdmin;
import dev.funes.broker.topology.NodeReports;
import dev.funes.broker.trace.RemovalOperations;
import dev.funes.broker.trace.TraceOperations;
import dev.funes.broker.trace.TraceSources;
import dev.funes.broker.traffic.Traffic;
import dev.funes.broker.transaction.LiveCoordinatorNode;
import dev.funes.broker.transaction.TransactionCoordinator;
import dev.funes.cluster.BuildInfo;
import dev.funes.concurrent.Scheduler;
import dev.funes.raft.FatalHandler;
import dev.funes.replication.node.Replica;
import dev.funes.store.StoreSettings;
import dev.funes.time.ClusterTime;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds the parts of a {@link LocalBroker}, starts their background tasks, and closes them. */
public final class BrokerParts {
  final Replica replica;
  final BrokerLimits limits;
  final boolean isDevelopment;
  final @Nullable NodeSecurity security;
  final PeerNetwork network;
  final ClusterTime clock;
  final BrokerThreads threads = BrokerThreads.start();
  private final @Nullable FileAuditLog audit;
  final NodeLoad load;
  private final PeerClient peers;
  private final GroupCoordinator coordinator;
  private final MetadataPropagation propagation;
  final FeatureGate features;
  final NodeAuthenticator authenticator;
  final AccessControl access;
  final Traffic traffic;
  final TransactionCoordinator transactions;
  final LogApi log;
  final Deduplication deduplication;
  final TopicApi topics;
  final CatalogOperations catalog;
  final TopicValues values;
  final SchemaApi schemas;
  final RowOperations rows;
  final HolderRecalls holders;
  final QueueDefinitions queueDefinitions;
  final Protection protection;
  final PolicyApi policies;
  final QueueEngine queueEngine;
  final NodeQueues queues;
  final GroupApi groups;
  final ClassicOperations classicGroups;
  final OffsetApi offsets;
  private final IdleGroups idleGroups;
  final TraceOperations traces;
  final RemovalApi removals;
  final ImpactOperations impact;
  final ClusterAdmin cluster;
  final NodeSockets sockets;
  final ConnectionApi connections;
  final Backups backups;
  final PartitionMover mover;
  final NodeReports reports;
  final SecurityApi securityAdmin;
  final RoleApi roles;
  final NodeMetrics metrics;
  final ClusterActivity activity;
  final MonitoredNode monitored;
  final HeldSpace heldSpace;

  /**
   * The parts close the network, but not the replica.
   *
   * @param security null if security is off
   * @param initialFeatureLevel see {@link FeatureGate#initialLevel}
   * @param initialRebalanceDelayMillis how long the first rebalance of an empty classic group waits
   * @param blockFilterBytesMax the size of the cache of {@link BlockFilters}
   * @param isDevelopment see {@link dev.funes.broker.Broker#isDevelopment}
   */
  public BrokerParts(
      Replica replica,
      PrometheusMeterRegistry registry,
      BrokerLimits limits,
      @Nullable NodeSecurity security,
      SecurityStatus securityStatus,
      List<ListenerAddress> addresses,
      PeerNetwork network,
      ClusterTime clock,
      int initialFeatureLevel,
      long initialRebalanceDelayMillis,
      @Nullable StoreSettings objectStore,
      long blockFilterBytesMax,
      ProtectedNames protectedNames,
      boolean isDevelopment) {
    this.isDevelopment = isDevelopment;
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
                threads.requests()),
            new SpoolFile(
                replica.dataDirectory(),
                () -> {
                  var disk = replica.diskReserve().own();
                  return disk.freeBytes() - disk.reserveBytes();
                }));
    this.peers = network.newClient();
    Routing routing = Routing.of(replica, threads.requests(), initialFeatureLevel);
    this.propagation = routing.propagation();
    this.features = routing.features();
    this.catalog = new CatalogOperations(routing, peers, threads.requests());
    this.values =
        new TopicValues(routing, registry, threads.schemas(), BrokerThreads.SCHEMA_THREADS);
    this.authenticator = new NodeAuthenticator(security, routing, audit(), clock);
    this.access = new AccessControl(routing, security, authenticator, audit());
    var decoders = new RecordDecoders(routing, values, access.authorizer());
    this.rows = new RowOperations(routing, peers, threads.fetches());
    this.holders = new HolderRecalls(replica.self(), peers);
    this.queueDefinitions = new QueueDefinitions(routing, catalog, peers, clock);
    this.protection =
        new Protection(
            protectedNames,
            replica::view,
            queueDefinitions.lookup(),
            access.authorizer(),
            registry);
    this.policies =
        access.protect(
            new PolicyOperations(
                catalog,
                queueDefinitions.lookup(),
                protection,
                access.authorizer(),
                features,
                clock,
                registry));
    this.queueEngine =
        new QueueEngine(
            routing,
            queueDefinitions.lookup(),
            threads.fetches(),
            threads.filters(),
            decoders::ofQueue,
            clock);
    this.transactions =
        new TransactionCoordinator(
            new LiveCoordinatorNode(routing, peers, clock, threads.requests()),
            new Scheduler("funes-transactions"),
            queueEngine::closeSlot,
            limits,
            registry);
    this.queues =
        new NodeQueues(
            routing,
            queueDefinitions,
            protection,
            catalog.locks(),
            access.authorizer().routes(),
            queueEngine,
            transactions.enlister(),
            network::newClient,
            load.fetches(),
            threads.requests(),
            clock);

    this.coordinator = GroupCoordinator.start(replica, clock, access.topicVisibility());
    this.traffic = new Traffic(registry, replica::view, load);

    this.deduplication =
        new Deduplication(
            routing,
            peers,
            values,
            queueDefinitions.lookup()::deduplication,
            registry,
            clock,
            threads.fetches());
    LogApi unmeasuredLog =
        access.protect(
            new LogOperations(
                routing,
                transactions.enlister(),
                values,
                deduplication,
                limits,
                new FetchContext(
                    threads.fetches(),
                    threads.filters(),
                    threads.selections(),
                    new BlockFilters(replica, blockFilterBytesMax, registry, threads.selections()),
                    new TimeBounds(),
                    decoders::ofFilters,
                    load.fetches()),
                audit(),
                clock,
                threads.decompression(),
                threads.requests()));
    this.log = traffic.measure(unmeasuredLog);
    this.schemas =
        access.protect(
            new SchemaOperations(
                routing,
                catalog,
                values,
                access.authorizer(),
                threads.registry(),
                threads.fetches()));
    ChangeGuard guard =
        new ChangeGuard(
            catalog::current,
            queueDefinitions.lookup(),
            queues::describe,
            access.authorizer(),
            protection);
    TopicAdmin topicAdmin =
        new TopicAdmin(
            routing,
            guard,
            catalog.recreations(),
            catalog.locks(),
            queueDefinitions.lookup(),
            new AddedPartitions(routing, threads.requests()),
            limits.batchBytesMax(),
            isDevelopment);
    this.topics = access.protect(topicAdmin);
    this.classicGroups =
        new ClassicOperations(routing, coordinator, clock, initialRebalanceDelayMillis);
    GroupOperations groupOperations =
        new GroupOperations(routing, coordinator, classicGroups, clock, threads.requests());
    this.groups = access.protect(groupOperations, coordinator);
    this.offsets =
        access.protect(
            new OffsetOperations(routing, coordinator, classicGroups, transactions.enlister()));
    this.idleGroups = new IdleGroups(routing, peers, clock);
    var topicGroups =
        new UnreadTopics(
            routing,
            groupOperations,
            new BrokerConnection("deletion", "", new ConnectionQuota(load), peers),
            threads.requests());
    catalog.setGroups(topicGroups);
    var traceSources =
        new TraceSources(
            routing,
            access.authorizer(),
            unmeasuredLog,
            groups,
            offsets,
            schemas,
            access.protect(transactions.operations()),
            decoders,
            catalog,
            queueDefinitions.lookup(),
            queues);
    this.traces = new TraceOperations(traceSources, registry);
    this.removals =
        access.protectRemovals(new RemovalOperations(traceSources, protection, registry)::with);
    this.impact =
        new ImpactOperations(
            new ImpactSources(
                routing,
                access.authorizer(),
                catalog,
                topicAdmin,
                guard,
                groups,
                topicGroups,
                access.protect(queues),
                queueDefinitions.lookup(),
                queues::describe),
            queueEngine::retentionFloor,
            clock,
            registry);
    this.roles = access.protect(new RoleOperations(routing, peers, security, threads.requests()));
    this.securityAdmin =
        access.protect(
            new SecurityOperations(
                routing, peers, access.authorizer(), security, clock, threads.requests()));
    this.sockets =
        new NodeSockets(
            replica.self(),
            registry,
            clock,
            () ->
                replica.monitor().health().cannotServe()
                    || replica.metadata().gate().holdsOlderData());
    this.connections = access.protect(new ClusterConnections(replica, sockets, peers));
    this.backups = new Backups(routing, peers, objectStore, registry, clock, security != null);
    this.mover = new PartitionMover(routing, network.newClient());
    MoveMeters.register(registry, replica, mover);
    this.reports = new NodeReports(routing, peers, addresses, threads.requests());
    SampledLoads loads = new SampledLoads(threads.requests());
    this.cluster =
        new ClusterAdmin(
            routing,
            peers,
            BuildInfo.version(),
            addresses,
            securityStatus,
            load,
            () -> access.authorizer().routes().stopped().size(),
            mover,
            new PartitionMoveOperations(routing, mover, loads, queueDefinitions.lookup()));
    this.monitored =
        new MonitoredNode(
            registry, routing, peers, load, topicAdmin, groupOperations, clock, threads.requests());
    this.heldSpace = new HeldSpace(replica, queueDefinitions.lookup(), queueEngine, clock);
    AbandonedMeters abandonedMeters = new AbandonedMeters(registry);
    QueueMeters queueMeters = new QueueMeters(registry, clock);

    this.activity =
        new ClusterActivity(
            monitored, traffic, access.authorizer(), queueDefinitions.lookup(), queueEngine, loads);
    this.metrics =
        new NodeMetrics(
            monitored,
            securityStatus::rejectsAllClients,
            () -> {
              queueMeters.update(queueEngine.figures(), replica.view());
              abandonedMeters.update(heldSpace.list());
              activity.updateGauges();
            });
  }

  AuditLog audit() {
    return audit == null ? AuditLog.NONE : audit;
  }

  void openAuditLog() throws IOException {
    if (audit != null) {
      audit.start();
    }
  }

  /** Starts the tasks that call other nodes, and the periodic ones. */
  void startTasks(String dataId, FatalHandler fatal) {
    replica.scrubber().begin(network.batches());
    replica.checkpoints().copyFrom(network.checkpoints());
    replica.voters().connect(network.replicas());
    replica
        .compactor()
        .readTopicsFrom(
            traces.valueScan(() ->
                new BrokerConnection(
                    "compaction", "", new ConnectionQuota(load), network.newClient())));
    authenticator.start(threads.timer());
    load.start(threads.timer());
    threads
        .timer()
        .every("close the connections of an impaired node", 500, sockets::closeUnlessServing);
    access.start(threads.timer());
    reports.start(threads.timer());
    metrics.start(threads.timer());
    idleGroups.start(threads.timer());
    deduplication.start(threads.timer());
    catalog.recreations().start(threads.timer());
    catalog.locks().start(threads.timer());
    BrokerCapacities.register(this, monitored.registry());
    activity.start();
    transactions.start();
    queueEngine.start();
    mover.start(threads.timer());
    queues.start(threads.timer());
    new StartMigration(
            replica.metadata(),
            catalog,
            cluster::describeNodes,
            features.initialLevel(),
            threads.timer())
        .start();
    cluster.startTasks(threads.timer(), dataId, fatal);
  }

  /** Tells the members of groups to move, which needs their connections. */
  void closeCoordinators() {
    coordinator.close();
    classicGroups.close();
  }

  void close() {
    mover.close();
    queueEngine.close();
    queues.close();
    transactions.close();
    backups.close();
    catalog.close();
    propagation.close();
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
}

package dev.funes.client;

/** Assembles the objects to which {@link Admin} delegates, one for each subject. Thread-safe. */
final class AdminParts {
  final TopicCalls topics;
  final PositionCalls positions;
  final OpenTransactionWait openTransactions;
  final OffsetCalls offsets;
  final GroupCalls groups;
  final ClusterCalls cluster;
  final PartitionMoveAdmin partitionMoves;
  final MirrorAdmin mirrors;
  final SecurityAdmin security;
  final RoleAdmin roles;
  final ActivityAdmin activity;
  final DiagnosticsAdmin diagnostics;
  final UnaryCalls lookups;
  final ImpactCalls impact;
  final TransactionAdmin transactions;
  final QueueAdmin queues;
  final ExchangeAdmin exchanges;
  final PolicyAdmin policies;
  final DefinitionsAdmin definitions;
  final SessionAdmin sessions;
  final ConnectionAdmin clientConnections;
  final SchemaAdmin schemas;

  AdminParts(NodeConnections connections, ClientConfig config) {
    UnaryCalls calls = new UnaryCalls(connections, config.requestTimeout());
    this.topics = new TopicCalls(calls);
    this.positions = new PositionCalls(calls, topics, config.isolation());
    this.openTransactions =
        new OpenTransactionWait(
            calls, topics, config.isolation(), config.requestTimeout(), connections.waitListener());
    this.groups = new GroupCalls(calls);
    this.cluster = new ClusterCalls(calls);
    this.partitionMoves = new PartitionMoveAdmin(calls);
    this.mirrors =
        new MirrorAdmin(
            calls,
            topics,
            new MirrorAppends(config, connections),
            new StoredBatchReads(config, connections));
    this.offsets = new OffsetCalls(calls);
    this.security = new SecurityAdmin(calls, config.usesTls());
    this.roles = new RoleAdmin(calls);
    this.activity = new ActivityAdmin(calls, connections);
    this.impact = new ImpactCalls(calls);
    this.diagnostics = new DiagnosticsAdmin(calls);
    this.lookups = calls;
    this.transactions = new TransactionAdmin(calls);
    this.queues = new QueueAdmin(calls);
    this.exchanges = new ExchangeAdmin(calls);
    this.policies = new PolicyAdmin(calls);
    this.definitions = new DefinitionsAdmin(calls);
    this.sessions = new SessionAdmin(calls);
    this.clientConnections = new ConnectionAdmin(calls);
    this.schemas = new SchemaAdmin(calls);
  }
}

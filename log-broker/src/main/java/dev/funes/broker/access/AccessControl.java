package dev.funes.broker.access;

import dev.funes.broker.ActivityApi;
import dev.funes.broker.AuditLog;
import dev.funes.broker.Authenticator;
import dev.funes.broker.Authorizer;
import dev.funes.broker.BackupApi;
import dev.funes.broker.CatalogApi;
import dev.funes.broker.ClassicGroupApi;
import dev.funes.broker.ClusterApi;
import dev.funes.broker.ConnectionApi;
import dev.funes.broker.DeduplicationApi;
import dev.funes.broker.DiagnosticsApi;
import dev.funes.broker.GroupApi;
import dev.funes.broker.LogApi;
import dev.funes.broker.MetricsApi;
import dev.funes.broker.MirrorApi;
import dev.funes.broker.NodeSecurity;
import dev.funes.broker.OffsetApi;
import dev.funes.broker.PolicyApi;
import dev.funes.broker.QueueApi;
import dev.funes.broker.QueueRestoreApi;
import dev.funes.broker.RemovalApi;
import dev.funes.broker.RoleApi;
import dev.funes.broker.SchemaApi;
import dev.funes.broker.SecurityApi;
import dev.funes.broker.TopicApi;
import dev.funes.broker.TopologyApi;
import dev.funes.broker.TransactionApi;
import dev.funes.broker.group.coordinator.GroupCoordinator;
import dev.funes.broker.group.coordinator.TopicVisibility;
import dev.funes.broker.queue.NodeQueues;
import dev.funes.broker.queue.QueueAccess;
import dev.funes.broker.routing.Routing;
import dev.funes.concurrent.Scheduler;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Puts authorization in front of the APIs of a broker. Without security, it changes nothing. */
public final class AccessControl {
  private static final int SWEEP_MILLIS = 250;

  private final boolean enabled;
  private final AccessGuard guard;
  private final OpenStreams streams;
  private final MemberPrincipals memberships;

  /** The security settings are null if security is off. */
  public AccessControl(
      Routing routing,
      @Nullable NodeSecurity security,
      Authenticator authenticator,
      AuditLog audit) {
    this.enabled = security != null;
    this.guard =
        new AccessGuard(new RuleAuthorizer(routing, security, authenticator, audit), audit);
    this.streams = guard.authorizer().streams();
    this.memberships = new MemberPrincipals(guard);
  }

  /** Starts to end the streams and memberships of revoked principals. */
  public void start(Scheduler timer) {
    if (enabled) {
      timer.every("end revoked streams", SWEEP_MILLIS, this::sweep);
    }
  }

  public Authorizer authorizer() {
    return guard.authorizer();
  }

  public TopicVisibility topicVisibility() {
    return enabled ? memberships : TopicVisibility.UNRESTRICTED;
  }

  public LogApi protect(LogApi log) {
    return enabled ? new AuthorizedLog(log, guard, streams) : log;
  }

  public MirrorApi protect(MirrorApi mirrors) {
    return enabled ? new AuthorizedMirrors(mirrors, guard) : mirrors;
  }

  public DeduplicationApi protect(DeduplicationApi deduplication) {
    return enabled ? new AuthorizedDeduplication(deduplication, guard) : deduplication;
  }

  public PolicyApi protect(PolicyApi policies) {
    return enabled ? new AuthorizedPolicies(policies, guard) : policies;
  }

  public TopicApi protect(TopicApi topics) {
    return enabled ? new AuthorizedTopics(topics, guard) : topics;
  }

  public GroupApi protect(GroupApi groups, GroupCoordinator coordinator) {
    return enabled
        ? new AuthorizedGroups(
            groups, guard, new GroupMembers(groups, coordinator, guard, streams, memberships))
        : groups;
  }

  public ClassicGroupApi protect(ClassicGroupApi groups) {
    return enabled ? new AuthorizedClassicGroups(groups, guard, memberships) : groups;
  }

  public OffsetApi protect(OffsetApi offsets) {
    return enabled ? new AuthorizedOffsets(offsets, guard) : offsets;
  }

  public TransactionApi protect(TransactionApi api) {
    return enabled ? new AuthorizedTransactions(api, guard) : api;
  }

  public QueueApi protect(NodeQueues queues) {
    return enabled
        ? new AuthorizedQueues(queues, guard, streams)
        : queues.operations(QueueAccess.NONE);
  }

  /** The function returns the operations that apply the given rules to their queue. */
  public QueueRestoreApi protect(QueueRestoreApi restores, NodeQueues queues, CatalogApi catalog) {
    return enabled ? new AuthorizedQueueRestores(restores, queues, catalog, guard) : restores;
  }

  public RemovalApi protectRemovals(Function<QueueAccess, RemovalApi> removals) {
    return enabled ? new AuthorizedRemovals(removals, guard) : removals.apply(QueueAccess.NONE);
  }

  public SchemaApi protect(SchemaApi schemas) {
    return enabled ? new AuthorizedSchemas(schemas, guard) : schemas;
  }

  public BackupApi protect(BackupApi backups) {
    return enabled ? new AuthorizedBackups(backups, guard) : backups;
  }

  public ConnectionApi protect(ConnectionApi api) {
    return enabled ? new AuthorizedConnections(api, guard) : api;
  }

  public ClusterApi protect(ClusterApi cluster) {
    return enabled ? new AuthorizedCluster(cluster, guard) : cluster;
  }

  public TopologyApi protect(TopologyApi topology) {
    return enabled ? new AuthorizedTopology(topology, guard) : topology;
  }

  public SecurityApi protect(SecurityApi security) {
    return enabled ? new AuthorizedSecurity(security, guard) : security;
  }

  public RoleApi protect(RoleApi roles) {
    return enabled ? new AuthorizedRoles(roles, guard) : roles;
  }

  public MetricsApi protect(MetricsApi api) {
    return enabled ? new AuthorizedMetrics(api, guard) : api;
  }

  public ActivityApi protect(ActivityApi api) {
    return enabled ? new AuthorizedActivity(api, guard) : api;
  }

  public DiagnosticsApi protect(DiagnosticsApi api) {
    return enabled ? new AuthorizedDiagnostics(api, guard) : api;
  }

  private void sweep() {
    guard.authorizer().catchUp();
    streams.sweep();
    memberships.sweep();
  }
}

package dev.funes.server.definitions;

import dev.funes.broker.Authorizer;
import dev.funes.broker.Broker;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.DeclarationApi;
import dev.funes.broker.DeclarationRules;
import dev.funes.broker.DefinitionsImporter;
import dev.funes.broker.Grant;
import dev.funes.broker.RequestContext;
import dev.funes.broker.Retry;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.broker.host.HostAccess;
import dev.funes.broker.host.HostIntent;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.ClusterView;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.security.Grantee;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as it was at the start of one request, and blocking calls for its principal.
 *
 * @param authority null unless the file is RabbitMQ's
 */
record ClusterAccess(
    Broker broker,
    Optional<DeclarationApi> gateway,
    RequestContext context,
    ClusterView view,
    Catalog catalog,
    DefinitionsImporter.@Nullable Authority authority) {
  private static final Retry RETRY = Retry.forMillis(20_000);

  static ClusterAccess open(
      Broker broker, Optional<DeclarationApi> gateway, RequestContext context) {
    await(() -> broker.authorizer().ready(context));
    await(broker.catalog()::sync);
    // In this order, the catalog has the owner of every topic in the view.
    ClusterView view = broker.view();
    return new ClusterAccess(broker, gateway, context, view, broker.catalog().current(), null);
  }

  ClusterAccess importing(DefinitionsImporter.Authority given) {
    return new ClusterAccess(broker, gateway, context, view, catalog, given)
        .with(given.inHost(null));
  }

  boolean isImport() {
    return authority != null;
  }

  boolean isAdministrator() {
    return (authority != null && authority.isAdministrator())
        || allows(Operation.ALTER, Resource.CLUSTER);
  }

  boolean isSuperUser(String name) {
    return broker.nodeSecurity().filter(each -> each.superUsers().contains(name)).isPresent();
  }

  /** True if access rules apply to the principal. */
  boolean isRestricted() {
    return !context.principal().isUnrestricted() && !isSuperUser(context.principal().name());
  }

  /** The access for one entry, whose queues and exchanges may not exist yet. */
  ClusterAccess in(String host, HostIntent intent) {
    return authority != null && authority.inHost(host) instanceof HostAccess access
        ? with(access.intending(intent))
        : this;
  }

  ClusterAccess onPolicies(String host) {
    return authority == null ? this : with(authority.onPolicies(host));
  }

  ClusterAccess with(Grant grant) {
    return new ClusterAccess(broker, gateway, context.withGrant(grant), view, catalog, authority);
  }

  /** Rejects a principal that no rule allows anything, whatever its file contains. */
  static void requireAnyPermission(Broker broker, RequestContext context) {
    Authorizer authorizer = broker.authorizer();
    BooleanSupplier allowed =
        () ->
            authorizer.allows(context, Operation.DESCRIBE, Resource.CLUSTER)
                || authorizer.allowingRules(Grantee.of(context.principal())).findAny().isPresent();
    await(() -> authorizer.require(context, Operation.DESCRIBE, Resource.CLUSTER, allowed));
  }

  /** Throws {@link BrokerException} if the call fails. */
  static <T> void await(Supplier<CompletableFuture<T>> call) {
    try {
      RETRY.nonIdempotent(call).join();
    } catch (CompletionException e) {
      throw new BrokerException(BrokerErrors.from(e));
    }
  }

  DeclarationApi declarations() {
    return gateway.orElseThrow(DeclarationApi::missing);
  }

  DeclarationRules rules() {
    return declarations().rules();
  }

  boolean allows(Operation operation, Resource resource) {
    return broker.authorizer().allows(context, operation, resource);
  }

  void require(Operation operation, Resource resource) {
    await(() -> broker.authorizer().require(context, operation, resource));
  }

  boolean showsConfigs(String topic) {
    return allows(Operation.DESCRIBE_CONFIGS, Resource.topic(topic));
  }

  List<StoredBinding> bindings() {
    return catalog.scan(CatalogKind.BINDING, "").stream().map(ExchangeEntries::binding).toList();
  }
}

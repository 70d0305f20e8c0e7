package dev.funes.kafka.share;

import dev.funes.broker.Broker;
import dev.funes.broker.Capacity;
import dev.funes.broker.GroupName;
import dev.funes.broker.RequestContext;
import dev.funes.broker.share.ShareGroupStore;
import dev.funes.cluster.CatalogKind;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/** Authorizes and audits requests to the coordinators of share groups. Thread-safe. */
final class ShareGroups {
  private final Broker broker;
  private final ShareGroupStore store;

  ShareGroups(Broker broker) {
    this.broker = broker;
    this.store = new ShareGroupStore(broker);
    Capacity.SHARE_GROUPS.register(
        broker.metrics().registry(),
        ShareGroupStore.GROUPS_MAX,
        () -> broker.catalog().current().scan(CatalogKind.SHARE_GROUP, "").size());
  }

  ShareGroupStore store() {
    return store;
  }

  /** Authorizes a request, and fails it unless this node coordinates the group. */
  CompletableFuture<Void> coordinate(RequestContext context, Operation operation, String id) {
    return broker
        .authorizer()
        .require(context, operation, Resource.group(id))
        .thenRun(() -> GroupName.require(id))
        .thenCompose(_ -> broker.topology().describe(context))
        .thenAccept(topology -> {
          if (!topology.self().equals(topology.coordinatorOf(id))) {
            throw Errors.NOT_COORDINATOR.exception();
          }
        });
  }

  /** Fails with GROUP_ID_NOT_FOUND unless the group exists. */
  CompletableFuture<Void> require(String id) {
    return store
        .current(id)
        .thenAccept(group -> {
          if (!group.exists()) {
            throw Errors.GROUP_ID_NOT_FOUND.exception("share group " + id + " does not exist");
          }
        });
  }

  /** Records an authorized change of a group in the audit log. */
  <T> CompletableFuture<T> audited(
      RequestContext context,
      String call,
      Operation operation,
      String id,
      String detail,
      CompletableFuture<T> change) {
    return change.whenComplete((_, failure) ->
        broker
            .authorizer()
            .auditCall(
                context,
                call,
                operation,
                Resource.group(id),
                detail,
                failure == null ? "ok" : ShareErrors.ofGroup(failure).error().name()));
  }
}

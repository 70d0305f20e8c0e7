package dev.funes.http.management;

import dev.funes.broker.Broker;
import dev.funes.broker.Grant;
import dev.funes.broker.RequestContext;
import dev.funes.broker.host.AccountRoles;
import dev.funes.broker.host.HostAccess;
import dev.funes.http.web.WebRequest;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import dev.funes.security.UserTag;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the principal of a request may do in the management API, by its access rules or its tags.
 * Tags count nowhere else. Its methods block.
 */
final class ManagementUser {
  private final Broker broker;
  private final WebRequest request;
  private final Set<UserTag> tags = EnumSet.noneOf(UserTag.class);

  ManagementUser(Broker broker, WebRequest request) {
    this.broker = broker;
    this.request = request;
    request.call(() -> broker.authorizer().ready(request.context()));
    for (UserTag tag : UserTag.values()) {
      if (AccountRoles.has(broker.view().security(), request.context().principal(), tag)) {
        tags.add(tag);
      }
    }
  }

  String name() {
    return request.context().principal().name();
  }

  boolean has(UserTag tag) {
    return tags.contains(tag);
  }

  boolean mayOnCluster(Operation operation) {
    return broker.authorizer().allows(request.context(), operation, Resource.CLUSTER);
  }

  boolean isAdministrator() {
    return has(UserTag.ADMINISTRATOR) || mayOnCluster(Operation.ALTER);
  }

  boolean isMonitor() {
    return has(UserTag.MONITORING) || mayOnCluster(Operation.DESCRIBE);
  }

  /** Requires the tag, or else the operation on the cluster. */
  void require(UserTag tag, Operation operation) {
    request.call(
        () -> broker.authorizer().require(onCluster(tag, operation), operation, Resource.CLUSTER));
  }

  void requireAdministrator() {
    require(UserTag.ADMINISTRATOR, Operation.ALTER);
  }

  /** The context for one call that the tag allows in place of the operation on the cluster. */
  RequestContext onCluster(UserTag tag, Operation operation) {
    return has(tag) ? request.context().withGrant(Grant.onCluster(operation)) : request.context();
  }

  /** The context for the resources of a virtual host, or of all if it is null. */
  RequestContext in(@Nullable String host) {
    return has(UserTag.MANAGEMENT)
        ? with(
            host,
            has(UserTag.ADMINISTRATOR) ? HostAccess.Reach.SEES_ALL : HostAccess.Reach.PERMITTED)
        : request.context();
  }

  /** The context for an import or a deletion, for which an administrator needs no permission. */
  RequestContext administering(@Nullable String host) {
    return isAdministrator() ? with(host, HostAccess.Reach.COMPLETE) : in(host);
  }

  /** True if the user may use the management API in this virtual host. */
  boolean hasPermissionIn(String host) {
    return has(UserTag.MANAGEMENT)
        && broker.view().security().account(name()).permission(host, null) != null;
  }

  private RequestContext with(@Nullable String host, HostAccess.Reach reach) {
    return request.context().withGrant(HostAccess.of(broker, name(), host, reach));
  }
}

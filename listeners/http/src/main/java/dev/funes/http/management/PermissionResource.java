package dev.funes.http.management;

import static dev.funes.http.management.ManagementRoutes.object;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.broker.host.PermissionPatterns;
import dev.funes.gateway.RabbitAccounts;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.AccountUpdate;
import dev.funes.proto.v1.AlterAccountsRequest;
import dev.funes.security.HostPermission;
import dev.funes.security.User;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lists, sets and removes the permissions of users on virtual hosts, or their topic permissions.
 */
record PermissionResource(boolean isTopic) {
  static final PermissionResource RESOURCES = new PermissionResource(false);
  static final PermissionResource TOPICS = new PermissionResource(true);

  /** A permission with its user. */
  record Held(String user, HostPermission permission) {
    AccountUpdate revocation() {
      return AccountUpdate.newBuilder()
          .setUser(user)
          .setRevoke(PermissionPatterns.toProto(permission))
          .build();
    }
  }

  static void addTo(ManagementRoutes routes) {
    RESOURCES.addTo(routes, "permissions");
    TOPICS.addTo(routes, "topic-permissions");
    routes.item(
        "permissions/{vhost}/{user}", call -> json(RESOURCES.existing(call, null)).getFirst());
    routes.list("topic-permissions/{vhost}/{user}", call -> json(TOPICS.existing(call, null)));
    String ofExchange = "topic-permissions/{vhost}/{user}/{exchange}";
    routes.list(ofExchange, call -> json(TOPICS.existing(call, call.request().path("exchange"))));
    routes.add("DELETE", ofExchange, call -> TOPICS.revoke(call, call.request().path("exchange")));
  }

  /** Returns the permissions of this kind, in the virtual host of the path if it has one. */
  List<Held> of(ManagementCall call, Collection<User> users) {
    return users.stream()
        .flatMap(user ->
            user.account().sortedPermissions().stream().map(each -> new Held(user.name(), each)))
        .filter(each -> each.permission.key().isTopic() == isTopic)
        .filter(each -> !call.hasHost() || each.permission.key().virtualHost().equals(call.host()))
        .toList();
  }

  List<ObjectNode> list(ManagementCall call) {
    return json(of(call, UserResource.all(call).values()));
  }

  private void addTo(ManagementRoutes routes, String name) {
    routes.list(name, this::list);
    routes.list("vhosts/{vhost}/" + name, this::list);
    routes.list(
        UserResource.PATH + "/" + name,
        call -> json(of(call, List.of(UserResource.existing(call)))));
    routes.add("PUT", name + "/{vhost}/{user}", this::grant);
    routes.add("DELETE", name + "/{vhost}/{user}", call -> revoke(call, null));
  }

  /** Rejects the request if the user has none. The exchange is null to select all. */
  private List<Held> existing(ManagementCall call, @Nullable String exchange) {
    List<Held> found =
        of(call, List.of(UserResource.existing(call))).stream()
            .filter(each -> exchange == null || exchange.equals(each.permission.key().exchange()))
            .toList();
    if (found.isEmpty()) {
      throw ManagementErrors.notFound();
    }
    return found;
  }

  private WebResponse grant(ManagementCall call) {
    call.user().requireAdministrator();
    String name = call.request().path("user");
    User user = call.security().users().get(name);
    boolean isNew = user == null || of(call, List.of(user)).isEmpty();
    call.alter(
        AlterAccountsRequest.newBuilder()
            .addUpdates(RabbitAccounts.permission(call.host(), name, isTopic, call.body())));
    return ManagementRoutes.declared(isNew);
  }

  private WebResponse revoke(ManagementCall call, @Nullable String exchange) {
    call.user().requireAdministrator();
    call.alter(
        AlterAccountsRequest.newBuilder()
            .addAllUpdates(existing(call, exchange).stream().map(Held::revocation).toList()));
    return WebResponse.noContent();
  }

  private static List<ObjectNode> json(List<Held> permissions) {
    List<ObjectNode> all = new ArrayList<>();
    for (Held each : permissions) {
      HostPermission permission = each.permission;
      ObjectNode json =
          object().put("user", each.user).put("vhost", permission.key().virtualHost());
      if (permission.key().isTopic()) {
        json.put("exchange", permission.key().exchange());
      } else {
        json.put("configure", permission.configure());
      }
      all.add(json.put("write", permission.write()).put("read", permission.read()));
    }
    return all;
  }
}

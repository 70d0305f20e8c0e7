package dev.funes.http.management;

import static dev.funes.http.management.ManagementRoutes.object;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.broker.Broker;
import dev.funes.broker.NodeSecurity;
import dev.funes.broker.host.AccountRoles;
import dev.funes.broker.host.PasswordHashes;
import dev.funes.gateway.JsonFields;
import dev.funes.gateway.RabbitAccounts;
import dev.funes.http.management.ManagementQuery.Named;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.AccountSettings;
import dev.funes.proto.v1.AccountUpdate;
import dev.funes.proto.v1.AlterAccountsRequest;
import dev.funes.security.HostPermission;
import dev.funes.security.Operation;
import dev.funes.security.SecurityView;
import dev.funes.security.User;
import dev.funes.security.UserTable;
import dev.funes.security.UserTag;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Lists, creates and deletes users. */
final class UserResource {
  static final String PATH = "users/{user}";

  private UserResource() {}

  static void addTo(ManagementRoutes routes) {
    routes.query(
        "users",
        (call, query) ->
            query.list(
                all(call).values().stream()
                    .map(user -> new Named<>("", user.name(), user))
                    .toList(),
                page -> json(call, page)));
    routes.list(
        "users/without-permissions",
        call ->
            json(
                call,
                user ->
                    user.account().permissions().keySet().stream()
                        .allMatch(HostPermission.Key::isTopic)));
    routes.item(PATH, call -> json(call, List.of(existing(call))).getFirst());
    routes.add("PUT", PATH, UserResource::put);
    routes.add("DELETE", PATH, UserResource::delete);
    routes.add("POST", "users/bulk-delete", UserResource::deleteAll);
  }

  /** Returns all users by name, for a principal that may list them. */
  static UserTable all(ManagementCall call) {
    call.user().require(UserTag.ADMINISTRATOR, Operation.DESCRIBE);
    return call.security().users();
  }

  /** Returns the user in the path, or rejects the request if there is none. */
  static User existing(ManagementCall call) {
    return Optional.ofNullable(all(call).get(call.request().path("user")))
        .orElseThrow(ManagementErrors::notFound);
  }

  static List<ObjectNode> json(ManagementCall call, Predicate<User> selected) {
    return json(call, all(call).values().stream().filter(selected).toList());
  }

  private static List<ObjectNode> json(ManagementCall call, List<User> users) {
    Predicate<String> showsHash = showsHash(call);
    return users.stream()
        .map(user -> {
          AccountSettings password =
              showsHash.test(user.name()) ? PasswordHashes.shown(user) : PasswordHashes.hidden();
          ObjectNode json =
              object()
                  .put("name", user.name())
                  .put("password_hash", password.getPasswordHash())
                  .put("hashing_algorithm", password.getHashingAlgorithm())
                  .putPOJO("tags", user.account().tags());
          json.putObject("limits");
          return json;
        })
        .toList();
  }

  /** Only who may replace a password sees its hash, and with security only over TLS. */
  private static Predicate<String> showsHash(ManagementCall call) {
    Broker broker = call.node().broker();
    NodeSecurity security = broker.nodeSecurity().orElse(null);
    if (security == null) {
      return _ -> true;
    }
    if (call.request().context().principal().isUnrestricted() || !call.user().isAdministrator()) {
      return _ -> false;
    }
    boolean mayAlter = call.user().mayOnCluster(Operation.ALTER);
    SecurityView view = broker.view().security();
    return name ->
        (mayAlter || !AccountRoles.hasRules(view, name)) && !security.superUsers().contains(name);
  }

  private static WebResponse put(ManagementCall call) {
    call.user().requireAdministrator();
    JsonFields body = call.body();
    if (!body.json().has("tags") && !body.json().has("administrator")) {
      throw body.invalid("tags", "is missing");
    }
    String name = call.request().path("user");
    boolean isNew = !call.security().users().containsKey(name);
    call.alter(
        AlterAccountsRequest.newBuilder()
            .addAllUpdates(
                isNew
                    ? RabbitAccounts.newUser(name, body)
                    : List.of(RabbitAccounts.user(name, body))));
    return ManagementRoutes.declared(isNew);
  }

  private static WebResponse delete(ManagementCall call) {
    call.user().requireAdministrator();
    call.alter(AlterAccountsRequest.newBuilder().addUpdates(deletion(existing(call).name())));
    return WebResponse.noContent();
  }

  private static WebResponse deleteAll(ManagementCall call) {
    call.user().requireAdministrator();
    JsonFields body = call.body();
    JsonNode names = body.json().path("users");
    if (!names.isArray() || !names.valueStream().allMatch(JsonNode::isTextual)) {
      throw body.invalid("users", "must be an array of strings");
    }
    call.alter(
        AlterAccountsRequest.newBuilder()
            .addAllUpdates(names.valueStream().map(name -> deletion(name.asText())).toList()));
    return WebResponse.noContent();
  }

  private static AccountUpdate deletion(String name) {
    return AccountUpdate.newBuilder().setUser(name).setDelete(true).build();
  }
}

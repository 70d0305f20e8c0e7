package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.http.web.ErrorFieldNames;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.AlterRoleRequest;
import dev.funes.proto.v1.DeleteRoleRequest;
import dev.funes.proto.v1.DescribeRoleRequest;
import dev.funes.proto.v1.ListRolesRequest;
import dev.funes.proto.v1.RoleCondition;
import dev.funes.proto.v1.RoleInfo;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The routes that manage roles. */
record RoleRoutes(Broker broker) {
  private static final String ROLES = "/api/v1/roles";
  private static final String ROLE = ROLES + "/{role}";
  private static final Map<String, String> FIELDS =
      Map.of("user", "users", "token_group", "tokenGroups");

  record Page(int total, List<Summary> roles) {}

  record Summary(String name, int memberCount, int ruleCount) {}

  record RoleJson(
      @Nullable String name,
      @Nullable List<@Nullable String> users,
      @Nullable List<@Nullable String> tokenGroups,
      @Nullable List<RoleParts.@Nullable Rule> rules) {
    static RoleJson of(String name, RoleParts parts) {
      return new RoleJson(name, parts.users(), parts.tokenGroups(), parts.rules());
    }
  }

  record Change(@Nullable RoleParts add, @Nullable RoleParts remove) {}

  record Changed(RoleParts added, RoleParts removed) {}

  List<HttpRoute> routes() {
    return List.of(
        HttpRoute.get(ROLES, this::list),
        HttpRoute.post(ROLES, ErrorFieldNames.renamed(FIELDS, this::create)),
        HttpRoute.get(ROLE, this::describe),
        HttpRoute.patch(ROLE, ErrorFieldNames.renamed(FIELDS, this::change)),
        HttpRoute.delete(ROLE, this::delete));
  }

  private WebResponse list(WebRequest request) {
    request.allowQuery("search", "offset", "limit");
    var list =
        ListRolesRequest.newBuilder()
            .setPage(ListQuery.of(request).toProto())
            .setSummary(true)
            .build();
    var page = request.call(() -> broker.roles().listRoles(request.context(), list));
    return WebResponse.json(
        new Page(
            page.getTotal(),
            page.getRolesList().stream()
                .map(
                    role -> new Summary(role.getName(), role.getMemberCount(), role.getRuleCount()))
                .toList()));
  }

  private WebResponse create(WebRequest request) {
    request.allowQuery();
    RoleJson role = request.json(RoleJson.class);
    String name = InputChecks.required("name", role.name());
    RoleParts parts = new RoleParts(role.users(), role.tokenGroups(), role.rules());
    Changed changed =
        alter(request, name, RoleCondition.ROLE_CONDITION_ABSENT, parts, RoleParts.NONE);
    return WebResponse.json(201, RoleJson.of(name, changed.added()));
  }

  private WebResponse describe(WebRequest request) {
    request.allowQuery();
    var describe = DescribeRoleRequest.newBuilder().setName(request.path("role")).build();
    RoleInfo role =
        request.call(() -> broker.roles().describeRole(request.context(), describe)).getRole();
    return WebResponse.json(
        RoleJson.of(role.getName(), RoleParts.of(role.getMembersList(), role.getRulesList())));
  }

  private WebResponse change(WebRequest request) {
    request.allowQuery();
    Change change = request.json(Change.class);
    return WebResponse.json(
        alter(
            request,
            request.path("role"),
            RoleCondition.ROLE_CONDITION_PRESENT,
            Objects.requireNonNullElse(change.add(), RoleParts.NONE),
            Objects.requireNonNullElse(change.remove(), RoleParts.NONE)));
  }

  private Changed alter(
      WebRequest request, String name, RoleCondition condition, RoleParts add, RoleParts remove) {
    var alter =
        AlterRoleRequest.newBuilder()
            .setName(name)
            .setCondition(condition)
            .addAllAddMembers(add.toMembers())
            .addAllAddRules(add.toRules())
            .addAllRemoveMembers(remove.toMembers())
            .addAllRemoveRules(remove.toRules())
            .build();
    var result = request.call(() -> broker.roles().alterRole(request.context(), alter));
    return new Changed(
        RoleParts.of(result.getAddedMembersList(), result.getAddedRulesList()),
        RoleParts.of(result.getRemovedMembersList(), result.getRemovedRulesList()));
  }

  private WebResponse delete(WebRequest request) {
    request.allowQuery();
    InputChecks.requireNoBody(request);
    var delete = DeleteRoleRequest.newBuilder().setName(request.path("role")).build();
    var _ = request.call(() -> broker.roles().deleteRole(request.context(), delete));
    return WebResponse.noContent();
  }
}

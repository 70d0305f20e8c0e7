package dev.funes.http.management;

import dev.funes.broker.Grant;
import dev.funes.broker.PolicyApi;
import dev.funes.broker.RequestContext;
import dev.funes.broker.host.HostAccess;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.ChangePoliciesRequest;
import dev.funes.proto.v1.ChangePoliciesResponse;
import dev.funes.proto.v1.Policy;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import dev.funes.security.UserTag;
import java.util.List;

/**
 * The calls for the policies of a request. Besides the access rules, RabbitMQ's tags allow them: a
 * policymaker manages the policies of its virtual hosts, and an administrator all policies. Its
 * methods block.
 */
record PolicyAccess(ManagementCall call) {
  /** As in RabbitMQ, such a policy forwards within its virtual host whatever its author may do. */
  private record TagGrant(HostAccess host, boolean isAdministrator) implements Grant {
    @Override
    public boolean allows(Operation operation, Resource resource) {
      return resource.equals(Resource.CLUSTER)
          ? operation == Operation.ALTER_CONFIGS
              || operation == Operation.DESCRIBE_CONFIGS
              || (isAdministrator && operation == Operation.ALTER)
          : host.allows(operation, resource);
    }

    @Override
    public void describe(Author.Builder author) {
      host.describe(author);
      author.setLasting(true);
    }
  }

  /** The policies that the user may see, in the call's virtual hosts. */
  List<Policy> visible() {
    ManagementUser user = call.user();
    boolean seesAll = user.mayOnCluster(Operation.DESCRIBE_CONFIGS) || user.isAdministrator();
    if (!seesAll && !user.has(UserTag.MANAGEMENT)) {
      return List.of();
    }
    RequestContext context = withGrant(Grant.onCluster(Operation.DESCRIBE_CONFIGS));
    return call.request().call(() -> api().list(context)).getPoliciesList().stream()
        .filter(each -> !call.hasHost() || each.getVirtualHost().equals(call.host()))
        .filter(each -> seesAll || user.hasPermissionIn(each.getVirtualHost()))
        .toList();
  }

  /** As in RabbitMQ, any tag lists policies, but only a policymaker gets one by name. */
  void requireVisible() {
    if (!isPolicymakerIn(call.host())) {
      RequestContext context = call.request().context();
      call.request()
          .call(() ->
              call.node()
                  .broker()
                  .authorizer()
                  .require(context, Operation.DESCRIBE_CONFIGS, Resource.CLUSTER));
    }
  }

  /** Every policy of the change must be in the virtual host. */
  ChangePoliciesResponse change(String host, ChangePoliciesRequest change) {
    RequestContext context = withGrant(grant(host));
    return call.request().call(() -> api().change(context, change));
  }

  Grant grant(String host) {
    ManagementUser user = call.user();
    var inHost = HostAccess.of(call.node().broker(), user.name(), host, HostAccess.Reach.COMPLETE);
    return isPolicymakerIn(host) ? new TagGrant(inHost, user.isAdministrator()) : Grant.NONE;
  }

  private boolean isPolicymakerIn(String host) {
    ManagementUser user = call.user();
    return user.isAdministrator() || (user.has(UserTag.POLICYMAKER) && user.hasPermissionIn(host));
  }

  private RequestContext withGrant(Grant grant) {
    return call.request().context().withGrant(grant);
  }

  private PolicyApi api() {
    return call.node().broker().policies();
  }
}

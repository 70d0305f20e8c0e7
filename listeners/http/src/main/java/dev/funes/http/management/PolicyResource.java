package dev.funes.http.management;

import static dev.funes.http.management.ManagementRoutes.object;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.broker.SharedJson;
import dev.funes.broker.policy.RabbitPolicies;
import dev.funes.gateway.JsonFields;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.AppliedPolicies;
import dev.funes.proto.v1.ChangePoliciesRequest;
import dev.funes.proto.v1.ChangePoliciesResponse;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Policy;
import java.util.stream.Stream;

/** Lists, sets and deletes policies and operator policies, and converts them to and from JSON. */
final class PolicyResource {
  private PolicyResource() {}

  static void addTo(ManagementRoutes routes) {
    addTo(routes, "policies", false);
    addTo(routes, "operator-policies", true);
  }

  /** Adds the fields that RabbitMQ has for the policies of a queue. */
  static void putApplied(ObjectNode queue, AppliedPolicies policies) {
    String policy = policies.getPolicy();
    String operatorPolicy = policies.getOperatorPolicy();
    queue
        .put("policy", policy.isEmpty() ? null : policy)
        .put("operator_policy", operatorPolicy.isEmpty() ? null : operatorPolicy)
        .set(
            "effective_policy_definition",
            SharedJson.mapper()
                .valueToTree(RabbitPolicies.definition(policies.getDefinitionMap())));
  }

  /** Returns an exchange with the name of its policy, if it has one. */
  static ObjectNode exchange(ManagementCall call, Exchange exchange) {
    String policy =
        call.node().broker().queueLookup().policies().applyTo(exchange).getPolicies().getPolicy();
    ObjectNode json = ExchangeResource.json(exchange);
    return policy.isEmpty() ? json : json.put("policy", policy);
  }

  /** The policies of one kind in the call's virtual hosts; none without the permission. */
  static Stream<ObjectNode> list(ManagementCall call, boolean isOperator) {
    return visible(call, isOperator).map(PolicyResource::json);
  }

  /** The operator policies, in the form that they have in definitions. */
  static Stream<ObjectNode> parameters(ManagementCall call) {
    return visible(call, true)
        .map(policy ->
            named(policy)
                .put("component", RabbitPolicies.OPERATOR_COMPONENT)
                .set("value", SharedJson.mapper().valueToTree(RabbitPolicies.fields(policy))));
  }

  private static void addTo(ManagementRoutes routes, String root, boolean isOperator) {
    String path = root + "/{vhost}/{policy}";
    routes.listByHost(root, call -> list(call, isOperator).toList());
    routes.item(path, call -> json(existing(call, isOperator)));
    routes.add("PUT", path, call -> set(call, isOperator));
    routes.add("DELETE", path, call -> delete(call, isOperator));
  }

  private static WebResponse set(ManagementCall call, boolean isOperator) {
    JsonFields body = call.body();
    if (body.isEmpty(RabbitPolicies.DEFINITION)) {
      throw body.invalid(RabbitPolicies.DEFINITION, "must have at least one key");
    }
    Policy policy =
        RabbitPolicies.read(call.host(), call.request().path("policy"), isOperator, body.values());
    var request = ChangePoliciesRequest.newBuilder().addSet(policy).build();
    return ManagementRoutes.declared(change(call, request).getCreated() > 0);
  }

  private static WebResponse delete(ManagementCall call, boolean isOperator) {
    var request = ChangePoliciesRequest.newBuilder().addDelete(inPath(call, isOperator)).build();
    if (change(call, request).getDeleted() == 0) {
      throw ManagementErrors.notFound();
    }
    return WebResponse.noContent();
  }

  private static Policy existing(ManagementCall call, boolean isOperator) {
    new PolicyAccess(call).requireVisible();
    return visible(call, isOperator)
        .filter(each -> each.getName().equals(call.request().path("policy")))
        .findAny()
        .orElseThrow(ManagementErrors::notFound);
  }

  private static Policy inPath(ManagementCall call, boolean isOperator) {
    return Policy.newBuilder()
        .setVirtualHost(call.host())
        .setName(call.request().path("policy"))
        .setOperator(isOperator)
        .build();
  }

  private static Stream<Policy> visible(ManagementCall call, boolean isOperator) {
    return new PolicyAccess(call)
        .visible().stream().filter(each -> each.getOperator() == isOperator);
  }

  private static ChangePoliciesResponse change(ManagementCall call, ChangePoliciesRequest change) {
    return new PolicyAccess(call).change(call.host(), change);
  }

  private static ObjectNode json(Policy policy) {
    return named(policy)
        .setAll(SharedJson.mapper().<ObjectNode>valueToTree(RabbitPolicies.fields(policy)));
  }

  private static ObjectNode named(Policy policy) {
    return object().put("vhost", policy.getVirtualHost()).put("name", policy.getName());
  }
}

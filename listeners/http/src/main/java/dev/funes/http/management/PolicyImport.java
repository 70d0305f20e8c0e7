package dev.funes.http.management;

import dev.funes.broker.BrokerException;
import dev.funes.broker.policy.RabbitPolicies;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.JsonFields;
import dev.funes.gateway.RabbitAccounts;
import dev.funes.proto.v1.ChangePoliciesRequest;
import dev.funes.proto.v1.Policy;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Imports the policies and operator policies of a definitions file. Those of a virtual host are set
 * atomically, so that no queue falls under one of lower priority in between.
 */
final class PolicyImport {
  private final ManagementCall call;
  private final PolicyAccess access;
  private final Map<String, ChangePoliciesRequest.Builder> byHost = new LinkedHashMap<>();

  /** Reads and checks the policies, and changes nothing. */
  PolicyImport(ManagementCall call, JsonFields file) {
    this.call = call;
    this.access = new PolicyAccess(call);
    file.children("policies").forEach(entry -> read(entry, entry, false));
    for (JsonFields entry : file.children("parameters")) {
      String component = entry.text("component");
      if (component.equals("vhost-limits")) { // RabbitMQ exports it also when it is empty.
        RabbitAccounts.requireNoLimits(entry, "value", component);
        continue;
      }
      if (!component.equals(RabbitPolicies.OPERATOR_COMPONENT)) {
        // Skipping it would leave users believing that their shovel or limit works.
        throw entry.invalid(
            "component",
            "'%s' cannot be imported; remove the entry"
                .formatted(GatewayException.shown(component)));
      }
      read(entry, entry.child("value"), true);
    }
    byHost.forEach((host, change) -> access.check(host, change.build()));
  }

  void run() {
    byHost.forEach((host, change) -> access.change(host, change.build()));
  }

  private void read(JsonFields entry, JsonFields fields, boolean isOperator) {
    String name = entry.text("name");
    String host = call.hasHost() ? call.host() : entry.text("vhost");
    try {
      Policy policy = RabbitPolicies.read(host, name, isOperator, fields.values());
      byHost
          .computeIfAbsent(policy.getVirtualHost(), _ -> ChangePoliciesRequest.newBuilder())
          .addSet(policy);
    } catch (BrokerException e) {
      throw new GatewayException(
          GatewayException.Kind.INVALID, entry.path() + ": " + e.error().message());
    }
  }
}

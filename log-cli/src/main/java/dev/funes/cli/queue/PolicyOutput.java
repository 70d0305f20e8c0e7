package dev.funes.cli.queue;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.TextTable;
import dev.funes.client.AppliedPolicies;
import dev.funes.client.Policy;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Prints policies, and their effect on a queue or exchange. The names of JSON fields are stable.
 */
final class PolicyOutput {
  private PolicyOutput() {}

  static void write(Policy policy, JsonGenerator json) throws IOException {
    json.writeStringField("vhost", policy.virtualHost());
    json.writeStringField("name", policy.name());
    json.writeBooleanField("operator", policy.operator());
    json.writeStringField("pattern", policy.pattern());
    json.writeStringField("applyTo", policy.applyTo());
    json.writeNumberField("priority", policy.priority());
    QueueJson.writeMap("definition", policy.definition(), json);
  }

  static void print(List<Policy> policies, PrintWriter out) {
    TextTable table =
        new TextTable("VHOST", "POLICY", "KIND", "PATTERN", "APPLY TO", "PRIORITY", "DEFINITION");
    for (Policy each : policies) {
      table.row(
          ExchangeCommand.cell(each.virtualHost()),
          ExchangeCommand.cell(each.name()),
          each.operator() ? "operator" : "policy",
          ExchangeCommand.cell(each.pattern()),
          ExchangeCommand.cell(each.applyTo()),
          each.priority(),
          ExchangeCommand.cell(
              each.definition().entrySet().stream()
                  .map(setting -> setting.getKey() + "=" + setting.getValue())
                  .collect(Collectors.joining(" "))));
    }
    table.print(out);
  }

  static void write(AppliedPolicies policies, JsonGenerator json) throws IOException {
    json.writeStringField("policy", policies.policy());
    json.writeStringField("operatorPolicy", policies.operatorPolicy());
    json.writeArrayFieldStart("policySettings");
    for (AppliedPolicies.Setting setting : policies.settings()) {
      json.writeStartObject();
      json.writeStringField("key", setting.key());
      json.writeStringField("value", setting.value());
      json.writeStringField("source", QueueJson.word(setting.source()));
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  /**
   * Prints nothing without a policy.
   *
   * @param resource "queue" or "exchange"
   */
  static void print(AppliedPolicies policies, String resource, PrintWriter out) {
    String policy = "policy " + policies.policy();
    String operatorPolicy = "operator policy " + policies.operatorPolicy();
    if (policies.policy() == null && policies.operatorPolicy() == null) {
      return;
    }
    out.println();
    out.println(
        Terminal.printable(
            "matches "
                + (policies.policy() == null ? "" : policy)
                + (policies.policy() == null || policies.operatorPolicy() == null ? "" : " and ")
                + (policies.operatorPolicy() == null ? "" : operatorPolicy)));
    if (policies.settings().isEmpty()) {
      return;
    }
    TextTable table = new TextTable("SETTING", "IN EFFECT", "FROM");
    for (AppliedPolicies.Setting setting : policies.settings()) {
      table.row(
          Terminal.printable(setting.key()),
          setting.value().isEmpty() ? "''" : Terminal.printable(setting.value()),
          Terminal.printable(
              switch (setting.source()) {
                case OWN -> "the " + resource + " itself";
                case POLICY -> policy;
                case OPERATOR_POLICY -> operatorPolicy;
              }));
    }
    table.print(out);
  }
}

package dev.funes.aws.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.gateway.GatewayException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Adds and removes the labeled statements of a Policy, which is stored but not enforced. */
public final class PolicyStatements {
  private static final Pattern LABEL = Pattern.compile("[A-Za-z0-9_-]{1,80}");
  private static final String STATEMENT = "Statement";

  private PolicyStatements() {}

  /** Returns the policy with a statement that allows the accounts the actions on a resource. */
  public static String add(
      JsonNode policy, String label, List<String> accounts, List<String> actions, String arn) {
    if (!LABEL.matcher(label).matches()) {
      throw invalid("Label must be 1 to 80 letters, digits, hyphens or underscores");
    }
    if (accounts.isEmpty() || actions.isEmpty()) {
      throw invalid("a permission needs at least one account id and one action");
    }
    ObjectNode added =
        JsonNodeFactory.instance.objectNode().put("Sid", label).put("Effect", "Allow");
    added
        .putObject("Principal")
        .set(
            "AWS", oneOrMany(accounts.stream().map(id -> "arn:aws:iam::" + id + ":root").toList()));
    added.set("Action", oneOrMany(actions));
    added.put("Resource", arn);
    List<JsonNode> statements = statements(policy);
    if (!statements.contains(added)) { // A retry succeeds.
      if (statements.stream().anyMatch(each -> hasLabel(each, label))) {
        throw invalid("the Policy already has a statement with the Label " + AwsText.quoted(label));
      }
      statements.add(added);
    }
    return with(policy, statements);
  }

  /** Returns the policy without the statement, if it has one; empty if no other remains. */
  public static String remove(JsonNode policy, String label) {
    List<JsonNode> statements = statements(policy);
    statements.removeIf(each -> hasLabel(each, label));
    return statements.isEmpty() ? "" : with(policy, statements);
  }

  private static List<JsonNode> statements(JsonNode policy) {
    JsonNode given = policy.path(STATEMENT);
    return new ArrayList<>(given.isObject() ? List.of(given) : given.valueStream().toList());
  }

  private static boolean hasLabel(JsonNode statement, String label) {
    return statement.path("Sid").asText().equals(label);
  }

  private static String with(JsonNode policy, List<JsonNode> statements) {
    ObjectNode changed = JsonNodeFactory.instance.objectNode().put("Version", "2008-10-17");
    policy.properties().forEach(member -> changed.set(member.getKey(), member.getValue()));
    changed.putArray(STATEMENT).addAll(statements);
    return changed.toString();
  }

  private static JsonNode oneOrMany(List<String> texts) {
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    texts.forEach(all::add);
    return all.size() == 1 ? all.path(0) : all;
  }

  private static GatewayException invalid(String message) {
    return new GatewayException(GatewayException.Kind.INVALID, message);
  }
}

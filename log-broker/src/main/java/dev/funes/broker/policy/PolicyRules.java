package dev.funes.broker.policy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.PrintableText;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.filter.NamePattern;
import dev.funes.proto.v1.ChangePoliciesRequest;
import dev.funes.proto.v1.Policy;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Validates policies and gives them their stored form. Checks throw {@link BrokerException}. */
public final class PolicyRules {
  /** In the cluster. A declaration may be matched against all those of its virtual host. */
  public static final int POLICIES_MAX = 1_000;

  static final int TEXT_BYTES_MAX = 255;

  /** All policies together fit in one response, and in one change of the catalog. */
  static final int POLICY_BYTES_MAX = 2 << 10;

  private PolicyRules() {}

  /** The key of a valid policy in the catalog. Keys sort by virtual host, kind and name. */
  public static CatalogKey key(Policy policy) {
    return CatalogKind.POLICY.key(
        policy.getVirtualHost() + (policy.getOperator() ? "\n1" : "\n0") + policy.getName());
  }

  /** Names a policy in a message. */
  public static String describe(Policy policy) {
    return (policy.getOperator() ? "operator policy " : "policy ") + policy.getName();
  }

  /** True for a key that has an effect, or cannot matter in Funes. */
  public static boolean isSupported(String key) {
    return PolicyKey.of(key) != null;
  }

  /** Limits the policies that one request sets and deletes. It can replace all with others. */
  public static void requireCount(int count) {
    if (count > 2 * POLICIES_MAX) {
      throw invalid(
          "set", "and delete must together have at most %d policies".formatted(2 * POLICIES_MAX));
    }
  }

  /** Returns the request with its defaults, and without authors and unknown fields. */
  public static ChangePoliciesRequest checked(ChangePoliciesRequest request) {
    requireCount(request.getSetCount() + request.getDeleteCount());
    List<Policy> set = request.getSetList().stream().map(PolicyRules::checked).toList();
    List<Policy> delete =
        request.getDeleteList().stream().map(each -> identity(each).build()).toList();
    Set<CatalogKey> keys = new HashSet<>();
    for (Policy policy : Stream.concat(set.stream(), delete.stream()).toList()) {
      if (!keys.add(key(policy))) {
        throw invalid("name", "must be unique, but " + describe(policy) + " is listed twice");
      }
    }
    return ChangePoliciesRequest.newBuilder().addAllSet(set).addAllDelete(delete).build();
  }

  /** Like the other method, for one policy. */
  public static Policy checked(Policy given) {
    String applyTo = given.getApplyTo().isEmpty() ? PolicyTarget.ALL : given.getApplyTo();
    if (!PolicyTarget.CHOICES.contains(applyTo)) {
      throw invalid(
          "apply-to",
          "must be one of %s, was '%s'"
              .formatted(String.join(", ", PolicyTarget.CHOICES), shown(applyTo)));
    }
    try {
      var _ = NamePattern.ofPolicy(given.getPattern());
    } catch (IllegalArgumentException e) {
      throw invalid("pattern", String.valueOf(e.getMessage()));
    }
    if (!UTF_8.newEncoder().canEncode(given.getPattern())) {
      throw invalid("pattern", "must be valid Unicode");
    }
    Policy.Builder policy =
        identity(given)
            .setPattern(given.getPattern())
            .setApplyTo(applyTo)
            .setPriority(given.getPriority());
    new TreeMap<>(given.getDefinitionMap())
        .forEach((key, value) -> policy.putDefinition(key, value(key, value, given.getOperator())));
    if (policy.build().getSerializedSize() > POLICY_BYTES_MAX) {
      throw invalid("definition", "makes the policy larger than " + POLICY_BYTES_MAX + " bytes");
    }
    return policy.build();
  }

  /** The topics of the exchanges to which a valid policy forwards messages. */
  public static List<String> targetTopics(Policy policy) {
    return Stream.of(PolicyKey.DEAD_LETTER_EXCHANGE, PolicyKey.ALTERNATE_EXCHANGE)
        .map(PolicyKey::text)
        .filter(policy::containsDefinition)
        .map(key ->
            ResourceNames.exchangeTopic(policy.getVirtualHost(), policy.getDefinitionOrThrow(key)))
        .toList();
  }

  /** True if the policy decides where messages go. */
  public static boolean forwards(Policy policy) {
    return !targetTopics(policy).isEmpty()
        || policy.containsDefinition(PolicyKey.DEAD_LETTER_ROUTING_KEY.text());
  }

  static PolicyKey requireKey(String text) {
    PolicyKey key = PolicyKey.of(text);
    if (key == null) {
      throw invalid(
          "definition", "has the key '" + shown(text) + "', which Funes does not support");
    }
    return key;
  }

  static BrokerException invalid(String field, String problem) {
    return new BrokerException(BrokerErrors.invalid(field, field + " " + problem));
  }

  private static String value(String text, String value, boolean isOperator) {
    PolicyKey key = requireKey(text);
    if (isOperator && !key.isForOperators()) {
      throw invalid("definition", "of an operator policy cannot have the key " + text);
    }
    String canonical = key.canonical(value);
    if (canonical == null) {
      throw invalid(text, "must be %s, was '%s'".formatted(key.expected(), shown(value)));
    }
    return text(text, canonical);
  }

  private static Policy.Builder identity(Policy given) {
    if (given.getName().isEmpty()) {
      throw invalid("name", "must not be empty");
    }
    String host = given.getVirtualHost();
    return Policy.newBuilder()
        .setVirtualHost(host.isEmpty() ? ResourceNames.DEFAULT_VIRTUAL_HOST : text("vhost", host))
        .setName(text("name", given.getName()))
        .setOperator(given.getOperator());
  }

  private static String text(String field, String text) {
    if (text.getBytes(UTF_8).length > TEXT_BYTES_MAX) {
      throw invalid(field, "must have at most " + TEXT_BYTES_MAX + " bytes");
    }
    if (text.chars().anyMatch(Character::isISOControl) || !UTF_8.newEncoder().canEncode(text)) {
      throw invalid(field, "must be valid Unicode without control characters");
    }
    return text;
  }

  private static String shown(String text) {
    return PrintableText.of(text, 100);
  }
}

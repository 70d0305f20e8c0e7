package dev.funes.security;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates access rules as Kafka does. The cost of a check depends on the length of the resource
 * name, not on the number of rules. Immutable.
 */
public final class AccessRules {
  private final Map<Scope, ByName> scopes = new HashMap<>();
  private final Map<String, List<Acl>> allowingByPrincipal = new HashMap<>();

  private record Scope(String principal, String host, ResourceType type) {}

  public AccessRules(Collection<Acl> rules) {
    for (Acl rule : rules) {
      scopes
          .computeIfAbsent(
              new Scope(rule.principal(), rule.host(), rule.resourceType()), _ -> new ByName())
          .add(rule);
      if (rule.effect() == Acl.Effect.ALLOW) {
        allowingByPrincipal.computeIfAbsent(rule.principal(), _ -> new ArrayList<>()).add(rule);
      }
    }
  }

  /** A rule that denies wins over any rule that allows. Without a rule, access is denied. */
  public Decision decide(String principal, String host, Operation operation, Resource resource) {
    return decide(scopesOf(principal, host, resource.type()), operation, resource.name(), true);
  }

  /** True if the operation is allowed on at least one name, whether or not the resource exists. */
  public boolean allowsAny(String principal, String host, Operation operation, ResourceType type) {
    List<ByName> candidates = scopesOf(principal, host, type);
    return candidates.stream()
        .flatMap(scope -> scope.all.stream())
        .filter(rule -> rule.effect() == Acl.Effect.ALLOW && covers(rule, operation))
        .anyMatch(
            rule -> {
              // A rule for one name cannot deny all names with a prefix.
              boolean oneName = rule.pattern() == Acl.Pattern.LITERAL;
              return decide(candidates, operation, rule.resourceName(), oneName).allowed();
            });
  }

  /** The rules that allow a principal something from some host, including those for everyone. */
  public Stream<Acl> allowing(String principal) {
    return Stream.of(principal, PrincipalName.ANY)
        .flatMap(name -> allowingByPrincipal.getOrDefault(name, List.of()).stream());
  }

  /** The client id is empty for a protocol that has none. */
  public MqttTopicAccess mqttTopics(
      String principal, String host, String clientId, Operation operation) {
    List<MqttRuleFilter> filters = new ArrayList<>();
    for (ByName scope : scopesOf(principal, host, ResourceType.MQTT_TOPIC)) {
      scope.filters.stream().filter(each -> covers(each.rule, operation)).forEach(filters::add);
    }
    return new MqttTopicAccess(
        decide(principal, host, operation, MqttTopicAccess.LOG), filters, principal, clientId);
  }

  private List<ByName> scopesOf(String principal, String host, ResourceType type) {
    List<ByName> found = new ArrayList<>(4);
    for (String who : List.of(principal, PrincipalName.ANY)) {
      for (String where : List.of(host, Acl.ANY)) {
        ByName scope = scopes.get(new Scope(who, where, type));
        if (scope != null) {
          found.add(scope);
        }
      }
    }
    return found;
  }

  private static Decision decide(
      List<ByName> scopes, Operation operation, String name, boolean includeLiteral) {
    List<Acl> matching = new ArrayList<>();
    scopes.forEach(scope -> scope.collect(name, includeLiteral, matching));
    @Nullable Acl allowing = null;
    for (Acl rule : matching) {
      if (!covers(rule, operation)) {
        continue;
      }
      if (rule.effect() == Acl.Effect.DENY) {
        return new Decision(false, rule);
      }
      if (allowing == null) {
        allowing = rule;
      }
    }
    return allowing == null ? Decision.NO_RULE : new Decision(true, allowing);
  }

  /** Only a rule that allows implies other operations. */
  private static boolean covers(Acl rule, Operation operation) {
    if (rule.operation() == operation || rule.operation() == Operation.ALL) {
      return true;
    }
    return rule.effect() == Acl.Effect.ALLOW
        && switch (rule.operation()) {
          case READ, WRITE, DELETE, ALTER -> operation == Operation.DESCRIBE;
          case ALTER_CONFIGS -> operation == Operation.DESCRIBE_CONFIGS;
          default -> false;
        };
  }

  /** The rules of one scope, indexed by resource name. */
  private static final class ByName {
    private final List<Acl> all = new ArrayList<>();
    private final List<MqttRuleFilter> filters = new ArrayList<>();
    private final Map<String, List<Acl>> literals = new HashMap<>();
    private final Map<String, List<Acl>> prefixes = new HashMap<>();
    private final SortedSet<Integer> prefixLengths = new TreeSet<>();

    void add(Acl rule) {
      if (rule.resourceType() == ResourceType.MQTT_TOPIC) {
        filters.add(new MqttRuleFilter(rule));
        return;
      }
      all.add(rule);
      boolean isPrefix = rule.pattern() == Acl.Pattern.PREFIX;
      (isPrefix ? prefixes : literals)
          .computeIfAbsent(rule.resourceName(), _ -> new ArrayList<>())
          .add(rule);
      if (isPrefix) {
        prefixLengths.add(rule.resourceName().length());
      }
    }

    void collect(String name, boolean includeLiteral, List<Acl> into) {
      if (includeLiteral) {
        into.addAll(literals.getOrDefault(name, List.of()));
      }
      for (int length : prefixLengths.headSet(name.length() + 1)) {
        into.addAll(prefixes.getOrDefault(name.substring(0, length), List.of()));
      }
      into.addAll(literals.getOrDefault(Acl.ANY, List.of()));
    }
  }
}

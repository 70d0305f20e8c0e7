package dev.funes.security;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects access rules, like a filter in Kafka. A null component selects every value. Raft entries
 * contain selectors, so what a selector matches must never change.
 */
public record AclSelector(
    @Nullable String principal,
    @Nullable String host,
    @Nullable ResourceType resourceType,
    @Nullable String resourceName,
    Names names,
    @Nullable Operation operation,
    Acl.@Nullable Effect effect) {

  /** How the resource name selects rules. */
  public enum Names {
    /** Literal and prefix rules with exactly this name. */
    ANY_PATTERN,
    LITERAL,
    PREFIX,
    /** The rules that apply to a resource with this name. */
    MATCH
  }

  /** Returns the position of the first selector that matches a rule, or -1. */
  public static int firstMatch(List<AclSelector> selectors, Acl acl) {
    for (int i = 0; i < selectors.size(); i++) {
      if (selectors.get(i).matches(acl)) {
        return i;
      }
    }
    return -1;
  }

  public boolean matches(Acl acl) {
    return selects(principal, acl.principal())
        && selects(host, acl.host())
        && selects(resourceType, acl.resourceType())
        && selects(operation, acl.operation())
        && selects(effect, acl.effect())
        && matchesName(acl);
  }

  private boolean matchesName(Acl acl) {
    if (names == Names.MATCH
        && resourceName != null
        && acl.resourceType() == ResourceType.MQTT_TOPIC) {
      // A name without a type is not meant as an MQTT topic.
      return resourceType != null && MqttRuleFilter.mayApply(acl, resourceName);
    }
    String name = acl.resourceName();
    boolean isPrefix = acl.pattern() == Acl.Pattern.PREFIX;
    return switch (names) {
      case ANY_PATTERN -> selects(resourceName, name);
      case LITERAL -> !isPrefix && selects(resourceName, name);
      case PREFIX -> isPrefix && selects(resourceName, name);
      case MATCH ->
          resourceName == null
              || (isPrefix
                  ? resourceName.startsWith(name)
                  : name.equals(resourceName) || name.equals(Acl.ANY));
    };
  }

  private static boolean selects(@Nullable Object wanted, Object value) {
    return wanted == null || wanted.equals(value);
  }
}

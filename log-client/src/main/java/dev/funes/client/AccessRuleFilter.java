package dev.funes.client;

import dev.funes.proto.v1.AclFilter;
import dev.funes.proto.v1.AclPattern;

/**
 * Selects access rules. Start from {@link #ALL} and narrow it. {@link AccessRule#ANY} and {@link
 * AccessRule.Operation#ALL} select only the rules that have that value. Immutable.
 */
public final class AccessRuleFilter {
  /** Selects every rule. */
  public static final AccessRuleFilter ALL = new AccessRuleFilter(AclFilter.newBuilder());

  private final AclFilter filter;

  private AccessRuleFilter(AclFilter.Builder filter) {
    this.filter = filter.build();
  }

  /** Returns a filter that selects exactly one rule. */
  public static AccessRuleFilter of(AccessRule rule) {
    return ALL.withPrincipal(rule.principal())
        .withHost(rule.host())
        .withResource(rule.resourceType(), rule.resourceName(), rule.pattern())
        .withOperation(rule.operation())
        .withEffect(rule.effect());
  }

  /** Returns a copy that selects only the rules that name this principal. */
  public AccessRuleFilter withPrincipal(String principal) {
    return new AccessRuleFilter(filter.toBuilder().setPrincipal(principal));
  }

  /** Returns a copy that selects only the rules that name this host. */
  public AccessRuleFilter withHost(String host) {
    return new AccessRuleFilter(filter.toBuilder().setHost(host));
  }

  /** Returns a copy that selects only the rules for this type of resource. */
  public AccessRuleFilter withResourceType(AccessRule.ResourceType type) {
    return new AccessRuleFilter(filter.toBuilder().setResourceType(SecurityMessages.toProto(type)));
  }

  /** Returns a copy that selects only the rules with exactly this type, name and pattern. */
  public AccessRuleFilter withResource(
      AccessRule.ResourceType type, String name, AccessRule.Pattern pattern) {
    return withResourceType(type).withName(name, SecurityMessages.toProto(pattern));
  }

  /** Returns a copy that selects the literal, wildcard and prefix rules that cover a resource. */
  public AccessRuleFilter covering(AccessRule.ResourceType type, String name) {
    return withResourceType(type).withName(name, AclPattern.ACL_PATTERN_MATCH);
  }

  /** Returns a copy that selects only the rules that name this operation. */
  public AccessRuleFilter withOperation(AccessRule.Operation operation) {
    return new AccessRuleFilter(
        filter.toBuilder().setOperation(SecurityMessages.toProto(operation)));
  }

  /** Returns a copy that selects only the rules that allow, or only those that deny. */
  public AccessRuleFilter withEffect(AccessRule.Effect effect) {
    return new AccessRuleFilter(filter.toBuilder().setEffect(SecurityMessages.toProto(effect)));
  }

  AclFilter toProto() {
    return filter;
  }

  private AccessRuleFilter withName(String name, AclPattern pattern) {
    return new AccessRuleFilter(filter.toBuilder().setResourceName(name).setPattern(pattern));
  }
}

package dev.funes.kafka.security;

import static org.apache.kafka.common.resource.Resource.CLUSTER_NAME;

import dev.funes.proto.v1.AclEffect;
import dev.funes.proto.v1.AclFilter;
import dev.funes.proto.v1.AclOperation;
import dev.funes.proto.v1.AclPattern;
import dev.funes.proto.v1.AclResourceType;
import dev.funes.proto.v1.AclRule;
import dev.funes.security.Acl;
import dev.funes.security.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Converts between Kafka's ACL bindings and access rules. Kafka puts {@code User:} before a
 * principal, and calls the cluster {@code kafka-cluster}.
 */
final class AclBindings {
  private static final String USER = "User:";

  private static final Map<ResourceType, AclResourceType> TYPES =
      Map.of(
          ResourceType.CLUSTER, AclResourceType.ACL_RESOURCE_TYPE_CLUSTER,
          ResourceType.TOPIC, AclResourceType.ACL_RESOURCE_TYPE_TOPIC,
          ResourceType.GROUP, AclResourceType.ACL_RESOURCE_TYPE_GROUP,
          ResourceType.TRANSACTIONAL_ID, AclResourceType.ACL_RESOURCE_TYPE_TRANSACTIONAL_ID);
  private static final Map<PatternType, AclPattern> PATTERNS =
      Map.of(
          PatternType.ANY, AclPattern.ACL_PATTERN_UNSPECIFIED,
          PatternType.LITERAL, AclPattern.ACL_PATTERN_LITERAL,
          PatternType.PREFIXED, AclPattern.ACL_PATTERN_PREFIX,
          PatternType.MATCH, AclPattern.ACL_PATTERN_MATCH);
  private static final Map<AclPermissionType, AclEffect> EFFECTS =
      Map.of(
          AclPermissionType.ANY, AclEffect.ACL_EFFECT_UNSPECIFIED,
          AclPermissionType.ALLOW, AclEffect.ACL_EFFECT_ALLOW,
          AclPermissionType.DENY, AclEffect.ACL_EFFECT_DENY);

  /** By Kafka's name, which is also that of {@link Operation}. */
  private static final Map<String, AclOperation> OPERATIONS =
      Arrays.stream(Operation.values())
          .map(Operation::name)
          .collect(
              Collectors.toUnmodifiableMap(
                  name -> name, name -> AclOperation.valueOf("ACL_OPERATION_" + name)));

  private AclBindings() {}

  /** Throws Kafka's exception for a binding that no rule can express. */
  static AclRule toRule(AclBinding binding) {
    ResourcePattern resource = binding.pattern();
    AccessControlEntry entry = binding.entry();
    boolean isCluster = resource.resourceType() == ResourceType.CLUSTER;
    if (isCluster && !resource.name().equals(CLUSTER_NAME)) {
      throw Errors.INVALID_REQUEST.exception("the name of the cluster must be " + CLUSTER_NAME);
    }
    if (!entry.principal().startsWith(USER)) {
      throw Errors.INVALID_REQUEST.exception("a principal must have the form User:NAME");
    }
    return AclRule.newBuilder()
        .setPrincipal(entry.principal().substring(USER.length()))
        .setHost(entry.host())
        .setResourceType(supported("resource type", TYPES, resource.resourceType()))
        .setResourceName(isCluster ? Acl.ANY : resource.name())
        .setPattern(supported("pattern type", PATTERNS, resource.patternType()))
        .setOperation(supported("operation", OPERATIONS, entry.operation().name()))
        .setEffect(supported("permission type", EFFECTS, entry.permissionType()))
        .build();
  }

  /** False for a rule whose operation Kafka does not have. */
  static boolean hasBinding(AclRule rule) {
    return rule.getOperation() != AclOperation.ACL_OPERATION_UNPROTECT;
  }

  static AclBinding toBinding(AclRule rule) {
    ResourceType type = key(TYPES, rule.getResourceType());
    return new AclBinding(
        new ResourcePattern(
            type,
            type == ResourceType.CLUSTER ? CLUSTER_NAME : rule.getResourceName(),
            key(PATTERNS, rule.getPattern())),
        new AccessControlEntry(
            USER + rule.getPrincipal(),
            rule.getHost(),
            org.apache.kafka.common.acl.AclOperation.valueOf(key(OPERATIONS, rule.getOperation())),
            key(EFFECTS, rule.getEffect())));
  }

  /** Returns one filter for each resource type that can match; none if no rule can. */
  static List<AclFilter> toFilters(AclBindingFilter filter) {
    AccessControlEntryFilter entry = filter.entryFilter();
    ResourcePatternFilter resource = filter.patternFilter();
    AclFilter.Builder common =
        AclFilter.newBuilder()
            .setPattern(supported("pattern type", PATTERNS, resource.patternType()))
            .setEffect(supported("permission type", EFFECTS, entry.permissionType()));
    if (entry.operation() != org.apache.kafka.common.acl.AclOperation.ANY) {
      AclOperation operation = OPERATIONS.get(entry.operation().name());
      if (operation == null) {
        return List.of();
      }
      common.setOperation(operation);
    }
    if (entry.principal() != null) {
      if (!entry.principal().startsWith(USER)) {
        return List.of();
      }
      common.setPrincipal(entry.principal().substring(USER.length()));
    }
    if (entry.host() != null) {
      common.setHost(entry.host());
    }
    List<AclFilter> filters = new ArrayList<>();
    TYPES.forEach((type, converted) -> {
      if (resource.resourceType() != ResourceType.ANY && resource.resourceType() != type) {
        return;
      }
      AclFilter.Builder one = common.clone().setResourceType(converted);
      String name = resource.name();
      if (name == null || (type == ResourceType.CLUSTER && name.equals(CLUSTER_NAME))) {
        filters.add(one.build());
      } else if (type != ResourceType.CLUSTER) {
        filters.add(one.setResourceName(name).build());
      }
    });
    return List.copyOf(filters);
  }

  private static <K, V> V supported(String what, Map<K, V> values, K key) {
    V value = values.get(key);
    if (value == null) {
      throw Errors.INVALID_REQUEST.exception("the %s %s is not supported".formatted(what, key));
    }
    return value;
  }

  private static <K, V> K key(Map<K, V> values, V value) {
    return values.entrySet().stream()
        .filter(entry -> entry.getValue().equals(value))
        .findFirst()
        .orElseThrow()
        .getKey();
  }
}

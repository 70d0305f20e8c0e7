package dev.funes.mirror;

import dev.funes.client.AccessRule;
import dev.funes.text.DistinguishedNames;
import java.net.InetAddress;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/** An ACL of Kafka, and its translation to an access rule. */
record SourceAcl(AclBinding binding) {
  private static final String USER = "User:";

  /** Such as {@code User:bob deny read topic-prefix pay from 192.0.2.1}. */
  String name() {
    var entry = binding.entry();
    String action =
        "%s %s %s%s"
            .formatted(
                entry.permissionType(),
                entry.operation(),
                binding.pattern().resourceType(),
                isPrefix() ? "-prefix" : "");
    return String.join(
            " ",
            principal(),
            action.toLowerCase(Locale.ROOT).replace('_', '-'),
            binding.pattern().name())
        + (entry.host().equals(AccessRule.ANY) ? "" : " from " + entry.host());
  }

  String principal() {
    return binding.entry().principal();
  }

  boolean allows() {
    return binding.entry().permissionType() == AclPermissionType.ALLOW;
  }

  boolean coversTopic(String topic) {
    String name = binding.pattern().name();
    return binding.pattern().resourceType() == ResourceType.TOPIC
        && (isPrefix()
            ? topic.startsWith(name)
            : name.equals(topic) || name.equals(AccessRule.ANY));
  }

  /** False if it controls something that Funes does not have, such as delegation tokens. */
  boolean hasEquivalent() {
    return type().isPresent() && operation().isPresent();
  }

  /**
   * Kafka names the holder of a certificate by its distinguished name, and Funes by the common name
   * in it. Returns empty if the principal does not name one user here.
   */
  Optional<String> user() {
    if (!principal().startsWith(USER)) {
      return Optional.empty();
    }
    return DistinguishedNames.user(principal().substring(USER.length()));
  }

  boolean isRenamed() {
    return user().filter(user -> !principal().equals(USER + user)).isPresent();
  }

  /** Requires an {@linkplain #hasEquivalent equivalent} and a {@link #user}. */
  AccessRule toRule() {
    boolean isCluster = binding.pattern().resourceType() == ResourceType.CLUSTER;
    return new AccessRule(
        user().orElseThrow(),
        host(),
        type().orElseThrow(),
        isCluster ? AccessRule.ANY : binding.pattern().name(),
        !isCluster && isPrefix() ? AccessRule.Pattern.PREFIX : AccessRule.Pattern.LITERAL,
        operation().orElseThrow(),
        allows() ? AccessRule.Effect.ALLOW : AccessRule.Effect.DENY);
  }

  /** A node lists an IPv6 address in full, and rejects an invalid one. */
  private String host() {
    String host = binding.entry().host();
    try {
      return host.contains(":") ? InetAddress.ofLiteral(host).getHostAddress() : host;
    } catch (IllegalArgumentException _) {
      return host;
    }
  }

  private boolean isPrefix() {
    return binding.pattern().patternType() == PatternType.PREFIXED;
  }

  private Optional<AccessRule.ResourceType> type() {
    return named(AccessRule.ResourceType.class, binding.pattern().resourceType());
  }

  private Optional<AccessRule.Operation> operation() {
    return named(AccessRule.Operation.class, binding.entry().operation());
  }

  private static <E extends Enum<E>> Optional<E> named(Class<E> type, Enum<?> original) {
    return EnumSet.allOf(type).stream()
        .filter(each -> each.name().equals(original.name()) && !each.name().equals("UNKNOWN"))
        .findAny();
  }
}

package dev.funes.client;

import dev.funes.client.AccessRule.Effect;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.Pattern;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.proto.v1.AclEffect;
import dev.funes.proto.v1.AclOperation;
import dev.funes.proto.v1.AclPattern;
import dev.funes.proto.v1.AclResourceType;
import dev.funes.proto.v1.AclRule;
import dev.funes.proto.v1.CredentialInfo;
import dev.funes.proto.v1.PrincipalQuota;
import dev.funes.proto.v1.TestAccessRequest;
import dev.funes.proto.v1.TestAccessResponse;
import java.util.Arrays;

/** Converts access rules, credentials and quotas. Enum constants correspond by name. */
final class SecurityMessages {
  private static final String TYPE = "ACL_RESOURCE_TYPE_";
  private static final String PATTERN = "ACL_PATTERN_";
  private static final String OPERATION = "ACL_OPERATION_";
  private static final String EFFECT = "ACL_EFFECT_";

  private SecurityMessages() {}

  static AclRule toProto(AccessRule rule) {
    return AclRule.newBuilder()
        .setPrincipal(rule.principal())
        .setHost(rule.host())
        .setResourceType(toProto(rule.resourceType()))
        .setResourceName(rule.resourceName())
        .setPattern(toProto(rule.pattern()))
        .setOperation(toProto(rule.operation()))
        .setEffect(toProto(rule.effect()))
        .build();
  }

  static AclResourceType toProto(ResourceType type) {
    return AclResourceType.valueOf(TYPE + knownName(type));
  }

  static AclPattern toProto(Pattern pattern) {
    return AclPattern.valueOf(PATTERN + knownName(pattern));
  }

  static AclOperation toProto(Operation operation) {
    return AclOperation.valueOf(OPERATION + knownName(operation));
  }

  static AclEffect toProto(Effect effect) {
    return AclEffect.valueOf(EFFECT + knownName(effect));
  }

  static AccessRule rule(AclRule rule) {
    return new AccessRule(
        rule.getPrincipal(),
        rule.getHost(),
        constant(TYPE, rule.getResourceType(), ResourceType.UNKNOWN),
        rule.getResourceName(),
        constant(PATTERN, rule.getPattern(), Pattern.UNKNOWN),
        constant(OPERATION, rule.getOperation(), Operation.UNKNOWN),
        constant(EFFECT, rule.getEffect(), Effect.UNKNOWN));
  }

  static TestAccessRequest test(
      String principal,
      String host,
      String clientId,
      Operation operation,
      ResourceType type,
      String name) {
    return TestAccessRequest.newBuilder()
        .setPrincipal(principal)
        .setHost(host)
        .setClientId(clientId)
        .setOperation(toProto(operation))
        .setResourceType(toProto(type))
        .setResourceName(name)
        .build();
  }

  static AccessDecision decision(TestAccessResponse response) {
    return new AccessDecision(
        response.getAllowed(),
        response.hasRule() ? rule(response.getRule()) : null,
        response.getSuperUser(),
        response.getEnforced());
  }

  static QuotaLimits limits(PrincipalQuota quota) {
    return new QuotaLimits(
        quota.getProduceBytesPerSecond() == 0 ? null : quota.getProduceBytesPerSecond(),
        quota.getFetchBytesPerSecond() == 0 ? null : quota.getFetchBytesPerSecond(),
        quota.getConnections() == 0 ? null : quota.getConnections());
  }

  static String mechanism(CredentialInfo credential) {
    return credential.getMechanism().name().replace("CREDENTIAL_MECHANISM_", "").replace('_', '-');
  }

  static String knownName(Enum<?> constant) {
    if (constant.name().equals("UNKNOWN")) {
      throw new IllegalArgumentException(
          constant.getDeclaringClass().getSimpleName() + ".UNKNOWN is not valid in a request");
    }
    return constant.name();
  }

  static <E extends Enum<E>> E constant(String prefix, Enum<?> received, E unknown) {
    return Arrays.stream(unknown.getDeclaringClass().getEnumConstants())
        .filter(each -> received.name().equals(prefix + each.name()))
        .findAny()
        .orElse(unknown);
  }
}

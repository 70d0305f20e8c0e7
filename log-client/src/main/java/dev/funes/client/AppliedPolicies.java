package dev.funes.client;

import dev.funes.proto.v1.AppliedSetting;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The policies of a queue or exchange, and where their settings come from. Immutable. */
public final class AppliedPolicies {
  /** What decides a setting. */
  public enum Source {
    /** The argument or setting of the queue or exchange, which takes precedence. */
    OWN,
    /** The policy. */
    POLICY,
    /** The operator policy. */
    OPERATOR_POLICY
  }

  /**
   * A key of one of the policies.
   *
   * @param key such as {@code message-ttl}
   * @param value the value that is in effect
   * @param source where that value comes from
   */
  public record Setting(String key, String value, Source source) {}

  private final dev.funes.proto.v1.AppliedPolicies message;

  AppliedPolicies(dev.funes.proto.v1.AppliedPolicies message) {
    this.message = message;
  }

  /** Returns the name of the policy that applies, or null. */
  public @Nullable String policy() {
    return message.getPolicy().isEmpty() ? null : message.getPolicy();
  }

  /** Returns the name of the operator policy that applies, or null. */
  public @Nullable String operatorPolicy() {
    return message.getOperatorPolicy().isEmpty() ? null : message.getOperatorPolicy();
  }

  /** Returns the keys that have an effect on this kind of resource, sorted. */
  public List<Setting> settings() {
    return message.getSettingsList().stream()
        .map(each -> new Setting(each.getKey(), each.getValue(), source(each)))
        .toList();
  }

  @Override
  public String toString() {
    return "AppliedPolicies[policy=%s, operatorPolicy=%s, settings=%s]"
        .formatted(policy(), operatorPolicy(), settings());
  }

  private static Source source(AppliedSetting setting) {
    return switch (setting.getSource()) {
      case POLICY -> Source.POLICY;
      case OPERATOR_POLICY -> Source.OPERATOR_POLICY;
      case OWN, SOURCE_UNSPECIFIED, UNRECOGNIZED -> Source.OWN;
    };
  }
}

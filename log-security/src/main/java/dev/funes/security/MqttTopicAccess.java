package dev.funes.security;

import dev.funes.security.MqttRuleFilter.Scope;
import java.util.List;

/**
 * The MQTT topics on which one client may perform one operation. A rule for {@link #LOG} counts as
 * a rule for all of them. A check takes time in proportion to the client's rules for MQTT topics.
 * Immutable.
 */
public final class MqttTopicAccess {
  /** The topic that stores the messages of all MQTT topics. */
  public static final Resource LOG = Resource.topic("exchange.amq.topic");

  public static final MqttTopicAccess UNRESTRICTED = uniform(Decision.SUPER_USER);

  private final Decision onLog;
  private final List<MqttRuleFilter> filters;
  private final String user;
  private final String clientId;

  MqttTopicAccess(Decision onLog, List<MqttRuleFilter> filters, String user, String clientId) {
    this.onLog = onLog;
    this.filters = !onLog.allowed() && onLog.rule() != null ? List.of() : filters;
    this.user = user;
    this.clientId = clientId;
  }

  /** Returns an access that has the same decision for every topic. */
  public static MqttTopicAccess uniform(Decision decision) {
    return new MqttTopicAccess(decision, List.of(), "", "");
  }

  /** True if the decision does not depend on the topic. */
  public boolean isUniform() {
    return filters.isEmpty();
  }

  /** False if no rule allows any topic. */
  public boolean hasPermission() {
    return onLog.allowed()
        || filters.stream().anyMatch(each -> each.rule.effect() == Acl.Effect.ALLOW);
  }

  /** Decides for a topic name or a filter. For {@link Scope#EVERY}, one rule must allow it all. */
  public Decision decide(String topic, Scope scope) {
    String[] levels = MqttRuleFilter.levels(topic);
    Scope ofDenial =
        switch (scope) {
          case NAME -> Scope.NAME;
          case SOME -> Scope.EVERY;
          case EVERY -> Scope.SOME;
        };
    Decision decision = onLog;
    for (MqttRuleFilter filter : filters) {
      if (filter.rule.effect() == Acl.Effect.DENY) {
        if (filter.matches(levels, ofDenial, user, clientId)) {
          return new Decision(false, filter.rule);
        }
      } else if (!decision.allowed() && filter.matches(levels, scope, user, clientId)) {
        decision = new Decision(true, filter.rule);
      }
    }
    return decision;
  }
}

package dev.funes.security;

import dev.funes.security.MqttRuleFilter.Scope;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The MQTT topics on which one client may perform one operation. A rule for {@link #LOG} counts as
 * a rule for all of them. A check takes time in proportion to the client's rules for MQTT topics.
 * Immutable.
 */
public final class MqttTopicAccess {
  /** The topic that stores the messages of all MQTT topics. */
  public static final Resource LOG = Resource.topic("exchange.amq.topic");

  public static final MqttTopicAccess UNRESTRICTED = uniform(Decision.SUPER_USER);

  private static final Decision GRANTED = new Decision(true, null);

  /** The role is null for a rule outside roles. */
  record Entry(MqttRuleFilter filter, @Nullable String role) {}

  private final Decision onLog;
  private final List<Entry> filters;
  private final String user;
  private final String clientId;

  /** What a topic permission allows beside the rules; null if none applies. */
  private final @Nullable BiPredicate<String, Scope> granted;

  MqttTopicAccess(Decision onLog, List<Entry> filters, String user, String clientId) {
    this(onLog, filters, user, clientId, null);
  }

  private MqttTopicAccess(
      Decision onLog,
      List<Entry> filters,
      String user,
      String clientId,
      @Nullable BiPredicate<String, Scope> granted) {
    this.granted = granted;
    this.onLog = onLog;
    this.filters = !onLog.allowed() && onLog.rule() != null ? List.of() : filters;
    this.user = user;
    this.clientId = clientId;
  }

  /** Returns an access that has the same decision for every topic. */
  public static MqttTopicAccess uniform(Decision decision) {
    return new MqttTopicAccess(decision, List.of(), "", "");
  }

  /** Also allows every topic that no rule denies. */
  public MqttTopicAccess grantingAll() {
    return onLog.equals(Decision.NO_RULE)
        ? new MqttTopicAccess(GRANTED, filters, user, clientId)
        : this;
  }

  /** Also allows the topics and filters that pass the test, unless a rule denies them. */
  public MqttTopicAccess granting(BiPredicate<String, Scope> test) {
    return onLog.equals(Decision.NO_RULE)
        ? new MqttTopicAccess(onLog, filters, user, clientId, test)
        : this;
  }

  /** True if the decision does not depend on the topic. */
  public boolean isUniform() {
    return filters.isEmpty() && granted == null;
  }

  /** False if no rule allows any topic. */
  public boolean hasPermission() {
    return onLog.allowed()
        || granted != null
        || filters.stream().anyMatch(each -> each.filter.rule.effect() == Acl.Effect.ALLOW);
  }

  /** Returns the allowed topics by the rules that concern a filter. */
  public MqttTopicSet around(String filter) {
    boolean allowsAll = onLog.allowed() || (granted != null && granted.test(filter, Scope.SOME));
    return new MqttTopicSet(
        allowsAll ? List.of("#") : filtersAround(filter, Acl.Effect.ALLOW),
        filtersAround(filter, Acl.Effect.DENY));
  }

  private List<String> filtersAround(String filter, Acl.Effect effect) {
    String[] levels = MqttRuleFilter.levels(filter);
    return filters.stream()
        .map(Entry::filter)
        .filter(each ->
            each.rule.effect() == effect && each.matches(levels, Scope.SOME, user, clientId))
        .map(each -> each.resolved(user, clientId))
        .toList();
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
    for (Entry entry : filters) {
      MqttRuleFilter filter = entry.filter;
      if (filter.rule.effect() == Acl.Effect.DENY) {
        if (filter.matches(levels, ofDenial, user, clientId)) {
          return new Decision(false, filter.rule, entry.role);
        }
      } else if (!decision.allowed() && filter.matches(levels, scope, user, clientId)) {
        decision = new Decision(true, filter.rule, entry.role);
      }
    }
    return !decision.allowed() && granted != null && granted.test(topic, scope)
        ? GRANTED
        : decision;
  }
}

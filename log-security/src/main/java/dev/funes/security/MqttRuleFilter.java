package dev.funes.security;

import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The topic filter of a rule for MQTT topics. It may have placeholders. Immutable. */
public final class MqttRuleFilter {
  private static final String ONE = "+";
  private static final String REST = "#";
  private static final String USER = "%u";
  private static final String CLIENT_ID = "%c";

  /** More than a rule can have, so the levels beyond it need not be separated. */
  private static final int LEVELS_MAX = 2_048;

  /** What is compared with a rule. */
  public enum Scope {
    /** One topic, in whose name no character is a wildcard. */
    NAME,
    /** At least one of the topics that match a filter. */
    SOME,
    /** Every topic that matches a filter. */
    EVERY
  }

  final Acl rule;
  private final String[] levels;

  MqttRuleFilter(Acl rule) {
    this.rule = rule;
    this.levels = levels(rule.resourceName());
  }

  /** Returns why the text is not such a filter; null if it is one. */
  public static @Nullable String problem(String text) {
    if (text.equals(Acl.ANY)) {
      return "the filter for all MQTT topics is '#', not '*'";
    }
    if (text.startsWith("$share/") || text.startsWith("$queue/")) {
      return "an MQTT topic must not start with $share/ or $queue/; name the shared filter, or the queue";
    }
    String[] levels = levels(text);
    for (int i = 0; i < levels.length; i++) {
      String level = levels[i];
      if (Stream.of(ONE, REST, USER, CLIENT_ID)
              .anyMatch(each -> level.contains(each) && !level.equals(each))
          || (level.equals(REST) && i < levels.length - 1)) {
        return "an MQTT topic filter may have +, %u and %c only as whole levels, and # only as the whole last level";
      }
    }
    return null;
  }

  static String[] levels(String text) {
    return text.split("/", LEVELS_MAX);
  }

  /** True if the rule applies to a topic of the filter, for some user and client id. */
  static boolean mayApply(Acl rule, String filter) {
    return rule.resourceName().equals(filter)
        || new MqttRuleFilter(rule).matches(levels(filter), Scope.SOME, null, null);
  }

  /** Returns the filter with the placeholders replaced. */
  String resolved(String user, String clientId) {
    return Stream.of(levels)
        .map(level -> level.equals(USER) ? user : level.equals(CLIENT_ID) ? clientId : level)
        .collect(Collectors.joining("/"));
  }

  /** An empty client id matches no placeholder, and a null user or client id stands for any. */
  boolean matches(String[] asked, Scope scope, @Nullable String user, @Nullable String clientId) {
    return matches(levels, rule.effect() == Acl.Effect.DENY, asked, scope, user, clientId);
  }

  /** For a filter without placeholders, whose wildcards also match topics that start with $. */
  static boolean matches(String filter, String[] asked, Scope scope) {
    return matches(levels(filter), /* denies= */ true, asked, scope, null, null);
  }

  private static boolean matches(
      String[] levels,
      boolean denies,
      String[] asked,
      Scope scope,
      @Nullable String user,
      @Nullable String clientId) {
    if ("".equals(clientId) && Arrays.asList(levels).contains(CLIENT_ID)) {
      return false;
    }
    if (!denies && asked[0].startsWith("$") && !levels[0].startsWith("$")) {
      return false;
    }
    for (int i = 0; i < levels.length; i++) {
      String level = levels[i];
      if (level.equals(USER) || level.equals(CLIENT_ID)) {
        String value = level.equals(USER) ? user : clientId;
        if (value != null && (value.contains("/") || value.contains(ONE) || value.contains(REST))) {
          return denies; // Such a name must neither widen a permission nor escape a denial.
        }
        level = value == null ? ONE : value;
      }
      if (level.equals(REST)) {
        return true;
      }
      if (i == asked.length) {
        return false;
      }
      if (scope != Scope.NAME && asked[i].equals(REST)) {
        return scope == Scope.SOME;
      }
      if (!level.equals(ONE)
          && !level.equals(asked[i])
          && !(scope == Scope.SOME && asked[i].equals(ONE))) {
        return false;
      }
    }
    // "a/#" also matches "a".
    return asked.length == levels.length
        || (scope == Scope.SOME && asked[levels.length].equals(REST));
  }
}

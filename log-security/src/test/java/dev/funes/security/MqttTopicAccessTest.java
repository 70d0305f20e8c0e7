package dev.funes.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.security.MqttRuleFilter.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MqttTopicAccessTest {
  @ParameterizedTest
  @CsvSource({
    "d/%u/#, lamp, '', d/lamp, true",
    "d/%u/#, lamp, '', d/lamp/a/b, true",
    "d/%u/#, lamp, '', d/lamp2/a, false",
    "d/%u/#, lamp, '', d/+/a, false",
    "d/%u/#, door/x, '', d/door/x, false",
    "d/%u, %c, door, d/door, false",
    "d/%c, lamp, a.b, d/a.b, true",
    "d/%c, lamp, '', d/, false",
    "d/%c, lamp, +, d/door, false",
    "d/%c, lamp, #, d/door, false",
    "%c/#, lamp, $SYS, $SYS/a, false",
    "'#', lamp, '', $SYS/a, false",
    "$SYS/+/%c, lamp, b, $SYS/a/b, true"
  })
  void aPlaceholderIsExactlyOneLevel(
      String filter, String user, String clientId, String topic, boolean allowed) {
    var access =
        new EffectiveRules(
                user, new AccessRules(List.of(rule(filter, Acl.Effect.ALLOW))), List.of())
            .mqttTopics("::1", clientId, Operation.READ);

    assertThat(access.decide(topic, Scope.NAME).allowed()).isEqualTo(allowed);
  }

  @Test
  void aDenialOfEitherKindWins() {
    var allowed = access(onLog(Acl.Effect.ALLOW), rule("a/%c", Acl.Effect.DENY));
    var denied = access(onLog(Acl.Effect.DENY), rule("#", Acl.Effect.ALLOW));

    assertThat(allowed.decide("b", Scope.NAME).allowed()).isTrue();
    assertThat(allowed.decide("a/x/y", Scope.NAME).allowed()).isFalse();
    assertThat(denied.decide("b", Scope.NAME).allowed()).isFalse();
    assertThat(denied.hasPermission()).isFalse();
  }

  @Test
  void decisionsForFiltersAgreeWithThoseForTheirTopics() {
    List<String> topics = paths(3, "a", "b", "");
    List<String> filters =
        paths(2, "a", "", "+", "#").stream()
            .filter(each -> MqttRuleFilter.problem(each) == null)
            .toList();
    for (String allow : filters) {
      for (String deny : filters) {
        var access = access(rule(allow, Acl.Effect.ALLOW), rule(deny, Acl.Effect.DENY));
        List<String> allowed =
            topics.stream().filter(matcher(allow).and(matcher(deny).negate())).toList();
        assertThat(topics.stream().filter(each -> access.decide(each, Scope.NAME).allowed()))
            .isEqualTo(allowed);
        for (String asked : filters) {
          List<String> matched = topics.stream().filter(matcher(asked)).toList();
          if (access.decide(asked, Scope.EVERY).allowed()) {
            assertThat(allowed).as("%s but not %s", allow, deny).containsAll(matched);
          }
          if (!access.decide(asked, Scope.SOME).allowed()) {
            assertThat(allowed)
                .as("%s but not %s", allow, deny)
                .doesNotContainAnyElementsOf(matched);
          }
        }
      }
    }
  }

  private static Predicate<String> matcher(String filter) {
    return Pattern.compile(filter.replace("+", "[^/]*").replace("/#", "(/.*)?").replace("#", ".*"))
        .asMatchPredicate();
  }

  private static List<String> paths(int depth, String... levels) {
    List<String> all = new ArrayList<>(List.of(levels));
    if (depth > 1) {
      for (String first : levels) {
        paths(depth - 1, levels).forEach(rest -> all.add(first + "/" + rest));
      }
    }
    return all;
  }

  private static MqttTopicAccess access(Acl... rules) {
    return new EffectiveRules("lamp", new AccessRules(List.of(rules)), List.of())
        .mqttTopics("::1", "x/y", Operation.READ);
  }

  private static Acl rule(String filter, Acl.Effect effect) {
    return new Acl(
        "*", "*", ResourceType.MQTT_TOPIC, filter, Acl.Pattern.LITERAL, Operation.READ, effect);
  }

  private static Acl onLog(Acl.Effect effect) {
    return new Acl(
        "*", "*", ResourceType.TOPIC, "exchange.", Acl.Pattern.PREFIX, Operation.ALL, effect);
  }
}

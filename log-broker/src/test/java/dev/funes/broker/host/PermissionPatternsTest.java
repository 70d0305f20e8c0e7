package dev.funes.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.security.HostPermission;
import dev.funes.security.RabbitAccount;
import dev.funes.security.User;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PermissionPatternsTest {
  @Test
  void anAcceptedExpressionMatchesAsABacktrackingEngineDoes() {
    List<String> expressions =
        List.of(
            "a",
            "^a|b$",
            "^(?!amq\\.).*",
            "^(?!.*b)a",
            "^(?!a|b)",
            "^(?!(?i)A)(?i)B",
            "^(?!a{999}b{999}c{999}d)a{999}b{999}c{999}d",
            "^(?![)|])(a|\\|)",
            "^(?!(a)(b)).+$",
            "^(?!\\)|a$).");
    for (String expression : expressions) {
      assertThat(problem(expression)).as(expression).isNull();
      for (String name : List.of("a", "b", "ab", "ba", "ca", "amq.x", "amqx", ")", "|", "c")) {
        assertThat(PermissionPatterns.matches(expression, name))
            .as("%s on %s", expression, name)
            .isEqualTo(java.util.regex.Pattern.compile(expression).matcher(name).find());
      }
    }
    assertThat(PermissionPatterns.matches("", "a")).isFalse();
    assertThat(PermissionPatterns.matches("^.$", "é")).isFalse();
  }

  @Test
  void theLookaroundOfPoliciesIsEnforced() {
    for (String expression :
        List.of("^((?!Å).)*$", "^(?!a).*|b", "^Å\\.(?!b)", "^(?!a)(?!b)", "^(?=a)", ".*(?<!b)$")) {

      assertThat(problem(expression)).isNull();
      for (String name : List.of("a", "b", "ab", "Å.a", "Å.b", "c", "c\nc")) {
        assertThat(PermissionPatterns.matches(expression, name))
            .as("%s on %s", expression, name)
            .isEqualTo(java.util.regex.Pattern.compile(expression).matcher(name).find());
      }
    }
  }

  @Test
  void otherExpressionsAreRejected() {
    for (String expression :
        List.of(
            "^(?!a)(?i)b|c",
            "^(?!a){2}",
            "^(?!a)?b",
            "^(?!a",
            "(a)\\1",
            "a++",
            "*",
            "(a{999}){999}")) {
      assertThat(problem(expression)).as(expression).contains("cannot be enforced");
    }
  }

  @Test
  void theValueOfAVariableMatchesOnlyItself() {
    String expression =
        PermissionPatterns.expand("^{username}-{client_id}$", "{client_id}", "/", ".*");
    assertThat(PermissionPatterns.matches(expression, "{client_id}-.*")).isTrue();
    assertThat(PermissionPatterns.matches(expression, "{client_id}-other")).isFalse();
  }

  @Test
  void aProvisionedPasswordAdmitsNeitherASuperUserNorARemoteGuest() {
    var provisioned = new RabbitAccount(true, null, List.of(), Map.of());
    User guest = new User("guest", Map.of(), 1, provisioned);
    assertThat(AccountRoles.acceptsPassword(guest, "127.0.0.1", Set.of())).isTrue();
    assertThat(AccountRoles.acceptsPassword(guest, "0:0:0:0:0:0:0:1", Set.of())).isTrue();
    assertThat(List.of("192.0.2.1", "127.0.0.6", "127.0.0.10", "0:0:0:0:0:0:0:6", ""))
        .noneMatch(address -> AccountRoles.acceptsPassword(guest, address, Set.of()));
    assertThat(AccountRoles.acceptsPassword(guest, "127.0.0.1", Set.of("guest"))).isFalse();
    assertThat(
            AccountRoles.acceptsPassword(
                guest.withAccount(provisioned.withoutPassword()), "192.0.2.1", Set.of("guest")))
        .isTrue();
  }

  private static String problem(String expression) {
    return PermissionPatterns.problem(HostPermission.uniform("/", expression));
  }
}

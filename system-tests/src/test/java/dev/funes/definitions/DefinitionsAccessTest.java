package dev.funes.definitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.client.DefinitionsPlan;
import dev.funes.client.ErrorCode;
import dev.funes.client.ExchangeAdmin;
import dev.funes.client.FunesException;
import dev.funes.client.NewBinding;
import dev.funes.client.NewExchange;
import dev.funes.server.testing.FunesCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class DefinitionsAccessTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1)
          .withSecurity()
          .withDefinitions(DefinitionsClient.file("everything.yaml"));

  private static void grant(String rules) {
    try (var admin = DefinitionsClient.as(CLUSTER, "admin")) {
      admin.apply("access-rules: [" + rules + "]", true);
    }
  }

  @Test
  void aStrangerSeesAndChangesNothing() {
    grant("");
    try (var admin = DefinitionsClient.as(CLUSTER, "admin")) {
      admin.apply("roles: [{name: empty}]", false);
    }
    try (var stranger = DefinitionsClient.as(CLUSTER, "stranger")) {
      assertThat(stranger.export()).doesNotContain("- ", "access-rules", "roles", "quotas");
      assertThat(stranger.plan(stranger.export(), true).changes()).isEmpty();
      for (String file :
          List.of(
              "topics: [{name: people}]",
              "queues: [{name: ping}]",
              "exchanges: [{name: audit, type: topic}]",
              "schemas: [{subject: place}]",
              "registry: {}",
              "access-rules: []",
              "roles: []",
              "roles: [{name: empty}]",
              "quotas: []")) {
        assertDenied(() -> stranger.plan(file, true));
      }
      ExchangeAdmin exchanges = stranger.admin().exchanges();
      for (String name : List.of("audit", "absent")) {
        assertDenied(() -> exchanges.create(NewExchange.of(name, "fanout")));
        assertDenied(() -> exchanges.delete("/", name));
        assertDenied(() -> exchanges.bind(NewBinding.toQueue(name, "ping")));
        assertDenied(() -> exchanges.unbind(NewBinding.toQueue(name, "ping")));
      }
    }
  }

  @Test
  void aFileThatExpandsIsRejectedAndThatOfAStrangerIsNotParsed() {
    grant("");
    String file =
        "x-key: &n %s\ntopics: [{name: t, cleanup-policy: [%s]}]"
            .formatted("a".repeat(100_000), "*n, ".repeat(15_000));
    try (var stranger = DefinitionsClient.as(CLUSTER, "stranger");
        var admin = DefinitionsClient.as(CLUSTER, "admin")) {
      assertDenied(() -> stranger.plan(file, false));
      assertThatThrownBy(() -> admin.plan(file, false))
          .hasMessageContaining("f:2: the file has more than 16777216 characters");
      grant("{principal: stranger, topic: t, allow: read}");
      assertThatThrownBy(() -> stranger.plan(file, false))
          .hasMessageContaining("16777216 characters");
      assertThatThrownBy(
              () -> admin.plan("{vhosts: [], original_vhost_name: " + "v".repeat(256) + "}", false))
          .hasMessageContaining("at most 255 characters");
    }
  }

  @Test
  void aTeamAppliesAndPrunesOnlyItsOwnResources() {
    grant(
        "{principal: team, topic-prefix: a., allow: all}, {principal: team, group-prefix: a., allow: all}");
    try (var team = DefinitionsClient.as(CLUSTER, "team")) {
      assertDenied(() -> team.plan("queues: [{name: a.q, dead-letters: 'exchange:audit'}]", false));
      assertDenied(() -> team.plan("queues: [{name: a.q, topic: archive}]", false));
      team.apply("{topics: [{name: a.t}], queues: [{name: a.q}]}", false);

      assertThat(team.apply("{topics: [], queues: [], exchanges: []}", true).changes())
          .extracting(DefinitionsPlan.Change::name)
          .containsExactly("a.q", "a.t");
    }
  }

  @Test
  void aQueueIsHiddenWithItsTopic() {
    grant(
        "{principal: team, group-prefix: b., allow: all}, {principal: team, topic-prefix: b., allow: all}");
    try (var admin = DefinitionsClient.as(CLUSTER, "admin");
        var team = DefinitionsClient.as(CLUSTER, "team")) {
      admin.apply("{topics: [{name: salaries}], queues: [{name: b.q, topic: salaries}]}", false);

      assertThat(team.export()).doesNotContain("b.q", "salaries");
      assertThat(team.plan("queues: []", true).changes()).isEmpty();
      assertThatThrownBy(() -> team.plan("queues: [{name: b.q}]", false))
          .hasMessageContaining("whose topic you may not describe")
          .hasMessageNotContaining("salaries");
    }
  }

  @Test
  void theCallerIsNeverLockedOut() {
    try (var ops = DefinitionsClient.as(CLUSTER, "ops")) {
      grant("{principal: '*', cluster: true, allow: alter}");
      assertThatThrownBy(() -> ops.plan("access-rules: []", true))
          .hasMessageContaining("ops would lose ALTER");
      assertThatThrownBy(
              () -> ops.plan("access-rules: [{principal: ops, cluster: true, deny: all}]", false))
          .hasMessageContaining("ops would lose ALTER");
      ops.apply(
          "access-rules: [{principal: ops, cluster: true, allow: alter}, {principal: other, topic: t, allow: read}]",
          true);

      assertThat(ops.apply("access-rules: []", true).notes())
          .singleElement()
          .asString()
          .contains("not pruned");
      assertThat(ops.export()).contains("principal: ops").doesNotContain("other");
    }
  }

  @Test
  void anEntryReplacesItsRoleAndOnlyPruningDeletesOne() {
    try (var admin = DefinitionsClient.as(CLUSTER, "admin")) {
      assertThat(
              details(
                  admin.apply(
                      "roles: [{name: a, users: ann, rules: [{topic: t, allow: read}]}, {name: b}]",
                      false)))
          .containsExactly("user ann", "rule on topic t: allow read");

      String changed =
          "roles: [{name: a, users: [], token-groups: ['staff:x'], rules: [{topic: t, allow: [read, write]}]}]";
      assertThat(details(admin.apply(changed, false)))
          .containsExactly(
              "add token group staff:x", "add rule on topic t: allow write", "remove user ann");
      assertThat(admin.plan(changed, false).changes()).isEmpty();
      assertThat(admin.export()).contains("- name: b\n");

      admin.apply("roles: []", true);
      assertThat(admin.export()).doesNotContain("roles:");
    }
  }

  @Test
  void anInvalidRoleNamesItsLineAndChangesNothing() {
    Map<String, String> problems =
        Map.of(
            "{name: 'a b'}", "a role name must have",
            "{name: a, users: ['*']}", "are reserved",
            "{name: a, users: ['User:ann']}", "Kafka's prefix",
            "{name: a, token-group: [x]}", "did you mean 'token-groups'?",
            "{name: a, rules: [{principal: ann, topic: t, allow: read}]}",
                "unknown key 'roles[1].rules[0].principal'",
            "{name: first, users: [ann]}", "already defined on line 2");
    try (var admin = DefinitionsClient.as(CLUSTER, "admin")) {
      problems.forEach((entry, problem) ->
          assertThatThrownBy(() -> admin.apply("roles:\n- {name: first}\n- " + entry, false))
              .hasMessageContainingAll("f:3: ", problem));
      assertThat(admin.export()).doesNotContain("name: first");
    }
  }

  @Test
  void theCallerMovesItsAccessBetweenRulesAndRolesButCannotDropIt() {
    String alter = "rules: [{cluster: true, allow: alter}]";
    grant("{principal: '*', cluster: true, allow: alter}");
    try (var lead = DefinitionsClient.as(CLUSTER, "lead")) {
      lead.apply(
          "{access-rules: [], roles: [{name: a, users: lead, %s}, {name: z, %s}]}"
              .formatted(alter, alter),
          true);
      lead.apply(
          "roles: [{name: a, %s}, {name: z, users: lead, %s}]".formatted(alter, alter), true);

      for (String file :
          List.of(
              "roles: []",
              "roles: [{name: z, users: lead}]",
              "roles: [{name: z, users: lead, %s}, {name: d, users: lead, rules: [{cluster: true, deny: all}]}]"
                  .formatted(alter))) {
        assertThatThrownBy(() -> lead.plan(file, true))
            .hasMessageContaining("lead would lose ALTER");
      }
      lead.apply(
          "{roles: [], access-rules: [{principal: lead, cluster: true, allow: alter}]}", true);
      assertThat(lead.export()).contains("principal: lead").doesNotContain("roles:");
    }
  }

  private static List<String> details(DefinitionsPlan plan) {
    return plan.changes().stream().flatMap(change -> change.details().stream()).toList();
  }

  private static void assertDenied(Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            FunesException.class,
            e -> assertThat(e.code()).as(e.getMessage()).isEqualTo(ErrorCode.PERMISSION_DENIED));
  }
}

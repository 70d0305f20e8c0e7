package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cli.common.ExitCode;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code funes policy}, and policies in {@code describe}, {@code apply} and {@code export}. */
@Tag("cluster")
class PolicyCommandsTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  private final Cli cli = new Cli(CLUSTER.addresses());

  private Cli.Result run(String command) {
    return cli.run(command.split(" ", -1));
  }

  private Cli.Result apply(String file, String options) {
    return cli.runWithInput(file.getBytes(UTF_8), ("apply - " + options).split(" ", -1));
  }

  private void fill(String queue) {
    cli.runWithInput("a\nb\nc\n".getBytes(UTF_8), "produce", queue).succeeded();
  }

  private static void assertNeedsConsent(Cli.Result result) {
    assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(result.text() + result.err()).contains("queue full: ", "--allow-data-loss");
  }

  @AfterEach
  void deleteEverything() {
    apply("{policies: [], queues: [], exchanges: []}", "--prune --yes --allow-data-loss")
        .succeeded();
  }

  @Test
  void describeShowsWhereEachSettingComesFrom() {
    apply(
            """
            queues: [{name: jobs, amqp: {arguments: {x-message-ttl: 5000}}}, {name: jobs2}]
            exchanges: [{name: jobs, type: direct}]
            """,
            "--yes")
        .succeeded();
    run("policy set p ^jobs message-ttl=9000 max-length=7 expires=900000 alternate-exchange=x")
        .succeeded();
    run("policy set cap . max-length=6 --operator --apply-to queues").succeeded();

    assertThat(run("queue describe jobs").text().replaceAll(" +", " "))
        .contains(
            "matches policy p and operator policy cap",
            "expires 900000 policy p",
            "max-length 6 operator policy cap",
            "message-ttl 5000 the queue itself");
    assertThat(run("queue describe jobs -f json").text())
        .contains(
            "\"lengthMax\":6",
            "{\"key\":\"max-length\",\"value\":\"6\",\"source\":\"operator-policy\"}");
    assertThat(run("queue describe jobs2 -f json").text()).contains("\"policy\":null");
    assertThat(run("exchange describe jobs").text().replaceAll(" +", " "))
        .contains("alternate-exchange x policy p");
    assertThat(run("policy list").lines()).hasSize(3);

    run("policy delete cap").failedWith(ExitCode.NOT_FOUND, "policy cap does not exist");
    run("policy delete cap --operator").succeeded();
    assertThat(run("queue describe jobs -f json").text()).contains("\"lengthMax\":7");
  }

  @Test
  void badInputNamesItsField() {
    run("policy set p . federation-upstream=a").failedWith(ExitCode.USAGE, "'federation-upstream'");
    run("policy set p . message-ttl=1h")
        .failedWith(ExitCode.USAGE, "message-ttl must be an integer");
    run("policy set p . message-ttl").failedWith(ExitCode.USAGE, "KEY=VALUE");
    run("policy set p ( expires=1").failedWith(ExitCode.USAGE, "pattern must be");
    run("policy set p . alternate-exchange=a --operator")
        .failedWith(ExitCode.USAGE, "operator policy");
    apply("policies: [{name: p, pattern: a}]", "--yes").failedWith(ExitCode.USAGE, "definition");
    StringBuilder many = new StringBuilder("policies:\n");
    for (int i = 0; i <= 1_000; i++) {
      many.append("  - {name: p%d, pattern: '^q%<d$', definition: {max-length: 1}}\n".formatted(i));
    }
    assertThat(apply(many.toString(), "--yes").err()).contains("more than 1000 policies");
    assertThat(run("policy list -f json").text()).isEmpty();
  }

  @Test
  void aChangeThatWouldDropMessagesNeedsConsent() {
    apply("queues: [{name: full, amqp: {durable: true}}]", "--yes").succeeded();
    fill("full");
    for (String setting : new String[] {"max-length=1", "expires=1000"}) {
      assertNeedsConsent(run("policy set p full " + setting));
    }
    run("policy set p full message-ttl=1").succeeded(); // It applies only to later messages.
    run("policy delete p").succeeded();
    String low = "{name: low, pattern: '', definition: {max-length: 1}}";
    String shield = "{name: shield, pattern: full, priority: 1, definition: {}}";
    assertNeedsConsent(apply("policies: [%s]".formatted(low), "--yes"));

    apply("policies: [%s, %s]".formatted(low, shield), "--yes").succeeded();
    assertNeedsConsent(run("policy delete shield"));
    assertNeedsConsent(apply("policies: [%s]".formatted(low), "--yes --prune"));
    assertThat(run("queue describe full -f json").text()).contains("\"ready\":3");
    assertThat(run("policy delete shield --dry-run").text())
        .contains("queue full: 2 messages would exceed the length limit");
  }

  @Test
  void aLowerLimitWaitsForTheDeadLetterExchangeOfAPolicy() {
    apply("queues: [{name: shrunk, amqp: {durable: true}}]", "--yes").succeeded();
    fill("shrunk");
    apply(
            """
            queues: [{name: shrunk, amqp: {durable: true}, max-length: 0}, {name: rest}]
            exchanges: [{name: dlx, type: fanout}]
            bindings: [{exchange: dlx, queue: rest}]
            policies: [{name: p, pattern: shrunk, definition: {dead-letter-exchange: dlx}}]
            """,
            "--yes")
        .succeeded();

    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> run("queue describe rest -f json").text().contains("\"ready\":3"));
  }

  @Test
  void theExampleOfTheGuideExportsWithoutCopyingItsSettings() throws IOException {
    String file =
        Files.readString(Path.of("../docs/guide/policies.md"))
            .split("```yaml\n", -1)[1]
            .split("```", -1)[0];
    apply(file, "--yes").succeeded();
    apply("queues: [{name: work, amqp: {durable: true}}]", "--yes").succeeded();
    assertThat(run("queue describe work").text()).contains("policy dead-letters");

    String exported = run("export").text();
    assertThat(exported).containsOnlyOnce("max-length").doesNotContain("dead-letters: ");
    assertThat(apply(exported, "--prune").succeeded().lines()).containsExactly("no changes");
    assertThat(apply(file, "--yes").succeeded().lines()).containsExactly("no changes");
    apply("{exchanges: []}", "--prune --yes").failedWith(ExitCode.USAGE, "queue work");
  }

  @Test
  void theKeysThatMqttSubscriptionsIgnoreAreNamed() {
    assertThat(
            run("policy set m ^mqtt-subscription-d message-ttl=5 expires=9 max-length=1 --dry-run")
                .succeeded()
                .text())
        .contains("MQTT subscriptions ignore expires, max-length.");
  }

  @Test
  void rabbitMqsPoliciesAreCarriedOverWithoutTheirUnsupportedKeys() {
    String extra =
        "{note: x, parameters: [{name: n, component: operator_policy, value: {pattern: a, definition: {}}}]}";
    assertThat(apply(extra, "--dry-run").succeeded().lines()).contains("+ policy n (operator)");

    String file =
        """
        {"queues": [{"name": "q", "vhost": "v", "durable": true, "auto_delete": false}],
         "policies": [{"vhost": "v", "name": "ha", "pattern": "^(?!amq\\\\.).*", "apply-to": "all",
           "definition": {"ha-mode": "nodes", "ha-params": ["a@b", "c@d"], "message-ttl": 60000,
                          "federation-upstream-set": "all"}, "priority": 0}],
         "parameters": [{"vhost": "v", "name": "cap", "component": "operator_policy",
           "value": {"pattern": "", "definition": {"max-length": 5}}},
           {"vhost": "v", "name": "s", "component": "other_plugin", "value": {}}]}
        """;
    apply(file.replace("other_plugin", "shovel"), "--yes")
        .failedWith(ExitCode.USAGE, "forwards messages");
    assertThat(apply(file, "--yes").err())
        .contains("key federation-upstream-set of policy ha in vhost v", "parameters entry s")
        .contains("MQTT subscriptions ignore message-ttl.")
        .doesNotContain("entry cap", "entry ha");
    assertThat(run("queue describe q --vhost v -f json").text())
        .contains("\"ttlMillis\":60000", "\"lengthMax\":5");
    assertThat(apply(file, "--yes").lines()).containsExactly("no changes");
    assertThat(apply(run("export").text(), "--prune").lines()).containsExactly("no changes");

    apply("{\"queues\": [{\"name\": \"r\", \"durable\": true, \"auto_delete\": false}]}", "--yes")
        .succeeded();
    apply("queues: [{name: s, vhost: v, auto_delete: true, lease: 1m}]", "--yes")
        .failedWith(ExitCode.USAGE, "auto_delete");
  }

  @Test
  void aRatePerMinuteIsComparedWithTheRatePerSecondOfAPolicy() {
    apply("queues: [{name: calls, amqp: {durable: true}, delivery-rate: 90/m}]", "--yes")
        .succeeded();

    run("policy set calls ^calls$ delivery-rate=2").succeeded();
    assertThat(run("queue describe calls").text()).contains("delivery-rate 90/m");
    run("policy set calls ^calls$ delivery-rate=1").succeeded();
    assertThat(run("queue describe calls -f json").text())
        .contains("\"deliveryRate\":1,\"deliveryRatePerMinute\":false");
    run("policy delete calls").succeeded();
  }

  @Test
  void theLowestDeliveryRateOfAQueueAndItsPoliciesApplies() {
    apply("queues: [{name: paced, amqp: {durable: true}, delivery-rate: 50}]", "--yes").succeeded();

    run("policy set pace ^paced$ delivery-rate=80").succeeded();
    assertThat(run("queue describe paced -f json").text()).contains("\"deliveryRate\":50");
    run("policy set pace ^paced$ delivery-rate=20").succeeded();
    run("policy set cap ^paced$ delivery-rate=30 --operator").succeeded();
    assertThat(run("queue describe paced -f json").text()).contains("\"deliveryRate\":20");
    run("policy set cap ^paced$ delivery-rate=0 --operator").succeeded();
    assertThat(run("queue describe paced").text()).contains("delivery-rate 0 (paused)");
    assertThat(run("policy set pace ^paced$ delivery-rate=-1").err())
        .contains("delivery-rate", "from 0 to 1000000");

    run("policy delete cap --operator").succeeded();
    run("policy delete pace").succeeded();
    assertThat(run("queue describe paced -f json").text()).contains("\"deliveryRate\":50");
  }

  @Test
  void aLimitOnDeadLettersNeedsConsentAndItsDropsAreCounted() {
    apply(
            "queues: [{name: full, amqp: {arguments: {x-queue-type: quorum}}, max-length: 0, dead-letters: keep}]",
            "--yes")
        .succeeded();
    fill("full");
    await().until(() -> run("queue describe full -f json").text().contains("\"dead\":3"));

    String set = "policy set few full max-dead-letters=1 unlimited-nacks=true";
    assertNeedsConsent(run(set));
    run(set + " --allow-data-loss").succeeded();

    await()
        .untilAsserted(() ->
            assertThat(run("queue describe full -f json").text())
                .contains("\"dead-letter-limit\":2"));
    assertThat(run("queue describe full").text()).contains("unlimited-nacks, max-dead-letters 1");
    assertThat(apply(run("export").text(), "--yes").succeeded().text()).contains("no changes");
  }
}

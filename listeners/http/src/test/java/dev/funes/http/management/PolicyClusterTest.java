package dev.funes.http.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.Admin;
import dev.funes.client.QueueSettings;
import dev.funes.http.TestHttp;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Policies on several nodes, and under access rules. */
@Tag("cluster")
class PolicyClusterTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(3).withListener("http").withSecurity();

  private static final String LENGTH = "/effective_policy_definition/max-length";

  @Test
  void everyNodeAppliesTheLastChangeToQueuesThatWereDeclaredMeanwhile() {
    var declarations =
        CompletableFuture.runAsync(() ->
            IntStream.range(0, 6).forEach(i -> as("admin", 2, "c").queue("q" + i, "classic", "")));
    for (int length = 1; length <= 6; length++) {
      setLength(length);
    }
    declarations.join();
    for (int node = 1; node <= 3; node++) {
      assertLengths(node, "6");
    }

    CLUSTER.kill(3);
    CLUSTER.awaitLeaders();
    await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> setLength(7));
    CLUSTER.restart(3);
    CLUSTER.awaitLeaders();
    await()
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptions()
        .untilAsserted(() -> assertLengths(3, "7"));
  }

  @Test
  void aPolicyNeedsPermissionsAndForwardsOnItsAuthorsBehalf() {
    PolicyClient admin = as("admin", 1, "%2F");
    PolicyClient maker = as("maker", 2, "%2F");
    String policy =
        "{'pattern':'^secret$','definition':{'dead-letter-exchange':'amq.fanout','message-ttl':0}}";
    admin.queue("secret", "classic", "");
    admin.queue("copies", "classic", "");
    assertThat(admin.status("POST", "bindings/V/e/amq.fanout/q/copies", "{}")).isEqualTo(201);
    admin.policy("other", "'max-length':1");

    try (Admin client = TestHttp.admin(CLUSTER)) {
      assertThat(maker.get("policies")).isEqualTo("[]");
      assertThat(maker.status("GET", "policies/V/other", "")).isEqualTo(401);
      assertThat(maker.status("DELETE", "policies/V/other", "")).isEqualTo(401);
      grant(client, AccessRule.allow("maker", Operation.ALTER_CONFIGS, ResourceType.CLUSTER, "*"));
      maker.policy("other", "'max-length':2");
      assertThat(
              maker.status(
                  "PUT", "operator-policies/V/o", "{'pattern':'^$','definition':{'expires':1}}"))
          .isEqualTo(401);
      assertThat(maker.status("PUT", "policies/V/p", policy)).isEqualTo(401);
      grant(
          client,
          AccessRule.allow("maker", Operation.WRITE, ResourceType.TOPIC, "exchange.amq.fanout"));
      maker.put("policies/V/p", policy);

      String message = "{'routing_key':'secret','payload':'x','payload_encoding':'string'}";
      admin.send("POST", "exchanges/V/amq.default/publish", message).ok();
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() ->
              assertThat(client.diagnostics().explainQueue("secret").findings())
                  .anyMatch(each -> each.advice().contains("maker has no READ permission")));
      assertThat(client.queues().describe("copies").summary().figures().ready()).isZero();

      admin.put("policies/V/p", policy);
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> client.queues().describe("copies").summary().figures().ready() == 1);
    }
  }

  @Test
  void anAlteredSettingCountsAsAnArgumentAndOutlivesThePolicy() {
    PolicyClient admin = as("admin", 1, "%2F");
    admin.policy("altered", "'max-length':5");
    admin.queue("altered", "classic", "");
    try (Admin client = TestHttp.admin(CLUSTER)) {
      var nine = QueueSettings.DEFAULTS.withLengthMax(9);
      assertThat(client.queues().alter("altered", nine).settings().lengthMax()).isEqualTo(5);
      admin.delete("policies/V/altered");
      assertThat(client.queues().describe("altered").summary().info().settings().lengthMax())
          .isEqualTo(9);
    }
  }

  @Test
  void aPolicymakerManagesThePoliciesOfItsVirtualHostsOnly() {
    PolicyClient admin = as("admin", 1, "t");
    PolicyClient tagged = as("tagged", 1, "t");
    String policy =
        "{'pattern':'^in$','definition':{'dead-letter-exchange':'amq.fanout','message-ttl':0}}";
    admin.put("vhosts/V", "{}");
    admin.put("users/tagged", "{'password':'a long password','tags':'management'}");
    admin.put("permissions/V/tagged", "{'configure':'^$','write':'^$','read':'^$'}");
    assertThat(tagged.status("PUT", "policies/V/p", policy)).isEqualTo(401);
    admin.put("users/tagged", "{'password':'a long password','tags':'policymaker'}");
    as("admin", 1, "u").policy("hidden", "'max-length':1");

    tagged.put("policies/V/p", policy);
    assertThat(tagged.get("policies?columns=name")).isEqualTo("[{'name':'p'}]");
    assertThat(tagged.status("PUT", "policies/u/p", policy)).isEqualTo(401);
    assertThat(tagged.status("GET", "policies/u/hidden", "")).isEqualTo(401);
    String limit = "'pattern':'','definition':{'max-length':1}";
    assertThat(tagged.status("PUT", "operator-policies/V/p", "{" + limit + "}")).isEqualTo(401);
    String file =
        "{'policies':[{'vhost':'t','name':'a',%1$s},{'vhost':'u','name':'a',%1$s}]}"
            .formatted(limit);
    assertThat(tagged.status("POST", "definitions", file)).isEqualTo(401);
    assertThat(admin.status("GET", "policies/V/a", "")).isEqualTo(404);

    admin.queue("in", "classic", "");
    admin.queue("out", "classic", "");
    assertThat(admin.status("POST", "bindings/V/e/amq.fanout/q/out", "{}")).isEqualTo(201);
    admin.delete("users/tagged");
    String message = "{'routing_key':'in','payload':'x','payload_encoding':'string'}";
    admin.send("POST", "exchanges/V/amq.default/publish", message).ok();
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> admin.field("queues/V/out", "/messages").equals("1"));

    admin.delete("vhosts/V");
    assertThat(admin.get("policies/V")).isEqualTo("[]");
    assertThat(admin.status("GET", "policies/u/hidden", "")).isEqualTo(200);
  }

  private static void setLength(int length) {
    as("admin", 1, "c")
        .put("policies/V/p", "{'pattern':'','definition':{'max-length':" + length + "}}");
  }

  private static void assertLengths(int node, String length) {
    for (int i = 0; i < 6; i++) {
      assertThat(as("admin", node, "c").field("queues/V/q" + i, LENGTH)).isEqualTo(length);
    }
  }

  private static void grant(Admin client, AccessRule rule) {
    client.security().addRules(List.of(rule));
  }

  private static PolicyClient as(String user, int node, String host) {
    return new PolicyClient(TestHttp.as(CLUSTER, node, user), host);
  }
}

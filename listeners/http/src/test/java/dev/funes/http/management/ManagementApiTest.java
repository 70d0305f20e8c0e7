package dev.funes.http.management;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.Admin;
import dev.funes.http.TestHttp;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.QueueSummary;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The expected statuses and fields are those of RabbitMQ 4.2.5, except for documented differences.
 */
@Tag("cluster")
class ManagementApiTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http").withSecurity();

  private static TestHttp admin;

  @BeforeAll
  static void connect() {
    admin = TestHttp.as(CLUSTER, 1, "admin");
  }

  @Test
  void declarationsAndDeletions() {
    expect(
        admin,
        """
        201 PUT queues/d/q {'durable':'true','arguments':{'x-message-ttl':600000}}
        204 PUT queues/d/q {'durable':true,'arguments':{'x-message-ttl':600000}}
        400 PUT queues/d/q {}
        400 PUT queues/d/bad {'durable':'x'}
        400 PUT queues/d/bad {'arguments':{'x-queue-type':'stream'}}
        401 PUT queues/d/amq.x {}
        404 GET queues/d/bad
        201 PUT exchanges/d/e {'type':'topic'}
        204 PUT exchanges/d/e {'type':'topic','arguments':[]}
        400 PUT exchanges/d/z {'type':'z'}
        404 POST bindings/d/e/e/q/absent {}
        201 POST bindings/d/e/e/q/q {'routing_key':'a.# b'}
        201 POST bindings/d/e/e/e/amq.fanout {}
        """);
    assertThat(get("queues/d/q/bindings?columns=source,properties_key"))
        .isEqualTo(
            "[{'source':'','properties_key':'q'},{'source':'e','properties_key':'a.%23+b'}]");
    expect(
        admin,
        """
        400 DELETE exchanges/d/e?if-unused=true
        204 DELETE bindings/d/e/e/q/q/a.%2523%2Bb
        404 DELETE bindings/d/e/e/q/q/a.%2523%2Bb
        204 DELETE bindings/d/e/e/e/amq.fanout/~
        204 DELETE exchanges/d/e?if-unused=true
        404 DELETE exchanges/d/e
        200 POST exchanges/d//publish {'routing_key':'q','payload':'','payload_encoding':'string'}
        400 DELETE queues/d/q?if-empty=true
        204 DELETE queues/d/q/contents
        204 DELETE queues/d/q?if-empty=true
        404 DELETE queues/d/q
        """);
  }

  @Test
  void aDelayedExchangeCountsItsScheduledMessages() {
    expect(
        admin,
        """
        201 PUT exchanges/s/e {'type':'x-delayed-message','arguments':{'x-delayed-type':'direct'}}
        200 POST exchanges/s/e/publish {'routing_key':'k','payload':'','payload_encoding':'string','properties':{'headers':{'x-delay':3600000}}}
        """);
    await()
        .atMost(Duration.ofSeconds(60))
        .until(
            () -> get("exchanges/s/e?columns=messages_delayed"), "{'messages_delayed':1}"::equals);
  }

  @Test
  void messagesKeepTheirPropertiesAndCountInTheirQueue() {
    expect(
        admin,
        "201 PUT queues/m/jobs {'durable':true,'arguments':{'x-queue-type':'quorum'}}\n201 PUT queues/m/other");
    assertThat(
            get(
                "queues/m/jobs?columns=type,delivery_limit,effective_policy_definition,message_stats.publish_details"))
        .isEqualTo(
            "{'type':'quorum','delivery_limit':20,'effective_policy_definition':{},'message_stats':{'publish_details':{'rate':0.0}}}");
    String properties =
        "{'content_type':'t','headers':{'a':1,'b':[1.5,'x',true,null],'c':{'d':'e'}},'delivery_mode':2,'timestamp':5}";
    String publish =
        "POST exchanges/m/amq.default/publish {'routing_key':'jobs','payload':'/w==','payload_encoding':'base64','properties':%s}";
    for (String bad :
        List.of(
            "{'priority':256}",
            "{'user_id':'eve'}",
            "{'expiration':'soon'}",
            "{'headers':{'funes-x':1}}")) {
      expect(admin, "400 " + publish.replace("%s", bad));
    }
    expect(admin, ("200 " + publish.replace("%s", properties) + "\n").repeat(2));

    JsonNode taken =
        send(
                admin,
                "POST queues/m/jobs/get {'count':'1','ackmode':'ack_requeue_false','encoding':'auto'}")
            .ok();
    assertThat(text(taken.at("/0/properties"))).isEqualTo(properties);
    assertThat(taken.at("/0/payload").asText()).isEqualTo("/w==");
    assertThat(
            send(
                    admin,
                    "POST queues/m/jobs/get {'count':5,'ackmode':'ack_requeue_true','encoding':'auto'}")
                .ok())
        .hasSize(1);

    // The request of KEDA.
    JsonNode page =
        send(admin, "GET queues/m?page=1&use_regex=true&pagination=false&name=%5EJO&page_size=1")
            .ok();
    assertThat(
            Stream.of(
                    "/total_count",
                    "/page_count",
                    "/items/0/messages",
                    "/items/0/messages_ready",
                    "/items/0/message_stats/publish",
                    "/items/0/message_stats/deliver_get",
                    "/items/0/message_stats/ack")
                .map(field -> page.at(field).asInt()))
        .containsExactly(2, 1, 1, 1, 2, 2, 1);
    assertThat(get("queues/m?sort=messages&columns=name"))
        .isEqualTo("[{'name':'other'},{'name':'jobs'}]");
    expect(admin, "400 GET queues/m?page=2\n400 GET queues/m?page=1&use_regex=true&name=(");
  }

  @Test
  void definitionsReadBackAndAFileWithAMistakeCreatesNothing() {
    String file =
        "{'queues':[{'name':'q','durable':true,'auto_delete':false,'arguments':{'x-queue-type':'classic','x-delivery-limit':3,'x-dead-letter-exchange':'7'}}],"
            + "'exchanges':[{'name':'e','type':'x-delayed-message','durable':true,'auto_delete':false,'internal':false,'arguments':{'x-delayed-type':'headers'}}],"
            + "'bindings':[{'source':'e','destination':'q','destination_type':'queue','routing_key':'','arguments':{'x-match':'any','a':null}}]}";
    Map.of(
            "bindings[0]: binding e -> queue absent",
                file.replace("'destination':'q'", "'destination':'absent'"),
            "x-match", file.replace("'any'", "'some'"),
            "queues[0]", file.replace(":3", ":'3'"),
            "policies", file.replace("{'queues'", "{'policies':[{'name':'ttl'}],'queues'"),
            "exchanges[1]", file.replace("}],'bindings'", "},{'name':'amq.topic'}],'bindings'"))
        .forEach((named, bad) -> {
          TestHttp.Reply reply = send(admin, "POST definitions/i " + bad);
          assertThat(reply.status()).as(named).isEqualTo(400);
          assertThat(reply.json().get("reason").asText()).contains(named);
        });
    assertThat(get("definitions/i?columns=queues,exchanges"))
        .isEqualTo("{'queues':[],'exchanges':[]}");

    expect(admin, "204 POST definitions/i " + file);
    expect(admin, "204 POST definitions " + get("definitions"));
    assertThat(get("definitions/i?columns=queues,exchanges,bindings")).isEqualTo(file);
  }

  @Test
  void argumentsReadBackWithTheirTypesAlsoAfterAnExportAndApply() throws Exception {
    String other = "'mine':{'z':[1,2.5,'3',true,null],'a':{}},'off':false,'seven':'7'";
    String queue =
        "{'x-queue-type':'quorum','x-quorum-initial-group-size':3,'x-overflow':'drop-head','x-delivery-limit':-1,"
            + "'x-dead-letter-strategy':'at-least-once','x-dead-letter-exchange':'e',"
            + other
            + "}";
    String exchange = "{'alternate-exchange':'amq.fanout'," + other + "}";
    String binding = "{'x-match':'any'," + other + ",'there':null}";
    expect(
        admin,
        """
        201 PUT queues/t/q {'durable':true,'arguments':%s}
        201 PUT exchanges/t/e {'type':'headers','arguments':%s}
        201 POST bindings/t/e/e/q/q {'arguments':%s}
        """
            .formatted(queue, exchange, binding));
    Runnable check =
        () -> {
          assertThat(arguments("queues/t/q", "")).isEqualTo(json(queue));
          assertThat(arguments("exchanges/t/e", "")).isEqualTo(json(exchange));
          assertThat(arguments("bindings/t/e/e/q/q", "/0")).isEqualTo(json(binding));
        };
    String deletions = "204 DELETE queues/t/q\n204 DELETE exchanges/t/e";
    check.run();

    String definitions = get("definitions/t");
    expect(admin, deletions + "\n204 POST definitions/t " + definitions);
    check.run();

    try (Admin client = TestHttp.admin(CLUSTER)) {
      byte[] file = client.definitions().export().yaml().getBytes(UTF_8);
      assertThat(client.definitions().plan("f", file, false).changes()).isEmpty();
      byte[] changed =
          "{'rabbit_version':'4.2.5','queues':[{'vhost':'t','name':'q','durable':true,'arguments':{'x-queue-type':'quorum','x-dead-letter-exchange':'other'}}]}"
              .replace('\'', '"')
              .getBytes(UTF_8);
      assertThatThrownBy(() -> client.definitions().plan("f", changed, false))
          .hasMessageContaining("x-dead-letter-exchange cannot change");
      expect(admin, deletions);
      client.definitions().apply(client.definitions().plan("f", file, false));
      check.run();
    }
  }

  @Test
  void argumentsHaveLimitsAndThoseWithAnEffectMustAgree() {
    expect(
        admin,
        """
        400 PUT queues/l/q {'arguments':{'long':'%1$s'}}
        400 PUT exchanges/l/e {'arguments':{'long':'%1$s'}}
        400 PUT queues/l/q {'arguments':{'deep':%2$s}}
        400 PUT queues/l/q {'arguments':{'x-dead-letter-strategy':'twice'}}
        404 GET queues/l/q
        201 PUT queues/l/q {'arguments':{'x-queue-type':'quorum'}}
        204 PUT queues/l/q {'arguments':{'mine':1}}
        400 PUT queues/l/q {'arguments':{'x-queue-type':'classic'}}
        400 PUT queues/l/q {'arguments':{'x-delivery-limit':-1}}
        400 PUT queues/l/q {'arguments':{'x-dead-letter-strategy':'at-least-once'}}
        201 POST bindings/l/e/amq.headers/q/q {'arguments':{'n':1}}
        201 POST bindings/l/e/amq.headers/q/q {'arguments':{'n':'1'}}
        201 POST bindings/l/e/amq.headers/q/q {'arguments':{'n':1}}
        """
            .formatted("x".repeat(8 << 10), "[".repeat(11) + "]".repeat(11)));
    String bindings = "bindings/l/e/amq.headers/q/q";
    assertThat(get(bindings + "?columns=arguments"))
        .isEqualTo("[{'arguments':{'n':1}},{'arguments':{'n':'1'}}]");
    String key = send(admin, "GET " + bindings).ok().at("/0/properties_key").asText();
    expect(admin, "204 DELETE " + bindings + "/" + key);
    assertThat(get(bindings + "?columns=arguments")).isEqualTo("[{'arguments':{'n':'1'}}]");
  }

  @Test
  void accessRulesApply() {
    expect(
        admin,
        """
        201 PUT queues/%2F/open
        201 PUT queues/%2F/secret
        201 PUT exchanges/secret/e
        201 PUT exchanges/%2F/secret
        201 PUT exchanges/%2F/open {'arguments':{'alternate-exchange':'secret'}}
        201 POST bindings/%2F/e/open/q/open
        201 POST bindings/%2F/e/open/q/secret
        201 POST bindings/%2F/e/secret/q/open
        """);
    try (Admin client = TestHttp.admin(CLUSTER)) {
      client
          .security()
          .addRules(
              List.of(
                  AccessRule.allow("alice", Operation.DESCRIBE, ResourceType.GROUP, "open"),
                  AccessRule.allow("alice", Operation.DESCRIBE, ResourceType.TOPIC, "open"),
                  AccessRule.allow(
                      "alice", Operation.DESCRIBE, ResourceType.TOPIC, "exchange.open")));
    }
    TestHttp alice = TestHttp.as(CLUSTER, 1, "alice");
    for (String path :
        List.of(
            "queues",
            "queues/%2F/open",
            "exchanges",
            "bindings",
            "definitions",
            "queues/%2F/open/bindings")) {
      assertThat(text(send(alice, "GET " + path).ok()))
          .as(path)
          .contains("open")
          .doesNotContain("secret");
    }
    assertThat(text(send(alice, "GET vhosts?columns=name").ok())).isEqualTo("[{'name':'/'}]");
    assertThat(text(send(alice, "GET overview").ok().get("object_totals")))
        .isEqualTo("{'queues':1,'exchanges':1,'consumers':0}");
    expect(
        alice,
        """
        401 GET queues/%2F/secret
        401 GET queues/%2F/absent
        401 GET exchanges/%2F/secret
        401 GET nodes
        401 GET health/checks/alarms
        401 PUT queues/%2F/new
        401 PUT exchanges/%2F/new
        401 POST definitions/%2F {'exchanges':[{'name':'new'}]}
        401 POST bindings/%2F/e/open/q/open {'routing_key':'k'}
        401 DELETE bindings/%2F/e/open/q/open/~
        401 DELETE queues/%2F/open
        401 DELETE queues/%2F/open/contents
        401 DELETE exchanges/%2F/open
        401 POST queues/%2F/open/get {'count':1,'ackmode':'ack_requeue_true','encoding':'auto'}
        401 POST exchanges/%2F/open/publish {'routing_key':'','payload':'','payload_encoding':'string'}
        """);
    expect(TestHttp.overTls(CLUSTER, 1), "401 GET overview");
  }

  @Test
  void healthChecksAndFeatureFlags() {
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() ->
            expect(
                admin,
                """
                200 GET health/checks/ready-to-serve-clients
                200 GET health/checks/alarms
                200 GET health/checks/node-is-quorum-critical
                200 GET health/checks/protocol-listener/http
                503 GET health/checks/protocol-listener/mqtt
                503 GET health/checks/port-listener/1
                """));
    assertThat(get("feature-flags?columns=name,state"))
        .contains("{'name':'stream_queue','state':'enabled'}");

    var cluster = DescribeClusterResponse.newBuilder().setNodeId(1);
    cluster.addRaftGroupsBuilder().addAllVoters(List.of(1, 2, 3));
    for (int id = 1; id <= 3; id++) {
      cluster
          .addNodesBuilder()
          .setReachable(true)
          .setDiskShort(id == 2)
          .getAddressBuilder()
          .setNodeId(id);
    }
    assertThat(HealthResource.alarms(cluster.build(), false))
        .containsExactly("node 2 is low on disk space");
    assertThat(HealthResource.alarms(cluster.build(), true)).isEmpty();
    assertThat(HealthResource.criticalGroups(cluster.build())).isEmpty();
    cluster.getNodesBuilder(2).setReachable(false);
    assertThat(HealthResource.criticalGroups(cluster.build())).hasSize(1);
  }

  @Test
  void aRateCoversTheTimeSinceARecentRequest() {
    QueueRates rates = new QueueRates();
    BiFunction<Integer, Integer, List<Double>> at =
        (second, published) ->
            rates
                .add(
                    List.of(QueueSummary.newBuilder().setEndOffsetSum(published).build()),
                    TimeUnit.SECONDS.toNanos(second))
                .getFirst()
                .rates();
    assertThat(at.apply(0, 100)).isEmpty();
    assertThat(at.apply(1, 110)).startsWith(10.0);
    assertThat(at.apply(30, 160)).startsWith(2.0);
    assertThat(at.apply(30, 160)).startsWith(2.0);
    assertThat(at.apply(60, 160)).startsWith(0.0);
    assertThat(at.apply(600, 999)).isEmpty();
  }

  /** Each line has a status and a request. */
  private static void expect(TestHttp http, String lines) {
    for (String line : lines.lines().toList()) {
      TestHttp.Reply reply = send(http, line.substring(4));
      assertThat(reply.status())
          .as("%s: %s", line, reply.text())
          .isEqualTo(Integer.parseInt(line.substring(0, 3)));
    }
  }

  private static TestHttp.Reply send(TestHttp http, String request) {
    String[] parts = request.split(" ", 3);
    return http.send(
        parts[0], "/api/" + parts[1], parts.length == 3 ? parts[2].replace('\'', '"') : "");
  }

  private static String get(String path) {
    return text(send(admin, "GET " + path).ok());
  }

  private static JsonNode arguments(String path, String pointer) {
    return send(admin, "GET " + path).ok().at(pointer + "/arguments");
  }

  private static JsonNode json(String text) {
    return assertDoesNotThrow(() -> new ObjectMapper().readTree(text.replace('\'', '"')));
  }

  private static String text(JsonNode json) {
    return json.toString().replace('"', '\'');
  }
}

package dev.funes.http.admin;

import static dev.funes.http.admin.Api.eventually;
import static dev.funes.http.admin.Api.row;
import static dev.funes.http.admin.Api.rows;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.Admin;
import dev.funes.cluster.CatalogChange;
import dev.funes.http.TestHttp;
import dev.funes.http.transport.NodeProbe;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.ExchangeType;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.server.testing.FunesCluster;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Alice may read orders in the group shipping. The operator may describe only the cluster. */
@Tag("cluster")
class AdminAccessTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http").withSecurity();

  private static Api admin;
  private static Api alice;

  @BeforeAll
  static void createTopicsAndRules() {
    admin = as("admin");
    alice = as("alice");
    admin.topic("orders", 3);
    admin.topic("secret", 2);
    admin.commit("shipping", "orders", 1);
    admin.commit("shipping", "secret", 0);
    admin.commit("secret-group", "orders", 0);
    admin.put("/groups/shipping/bookmarks/both");
    try (Admin client = TestHttp.admin(CLUSTER)) {
      client
          .security()
          .addRules(
              List.of(
                  AccessRule.allow("alice", Operation.READ, ResourceType.TOPIC, "orders"),
                  AccessRule.allow("alice", Operation.READ, ResourceType.GROUP, "shipping"),
                  AccessRule.allow(
                      "alice", Operation.DESCRIBE, ResourceType.TOPIC, "exchange.logs"),
                  AccessRule.allow("maker", Operation.CREATE, ResourceType.TOPIC, "made"),
                  AccessRule.allow("operator", Operation.DESCRIBE, ResourceType.CLUSTER, "*")));
    }
    eventually()
        .untilAsserted(() ->
            assertThat(rows(admin.get("/groups").get("groups"), "name", "lagRecords"))
                .containsExactly("secret-group 3", "shipping 4"));
  }

  @Test
  void aPrincipalSeesOnlyItsTopicsAndGroupsWithoutAccessToTheCluster() {
    eventually()
        .untilAsserted(() -> {
          JsonNode topics = alice.get("/topics");
          assertThat(row(topics, "total")).isEqualTo("1");
          assertThat(rows(topics.at("/topics/0/groups"), "group", "lagRecords"))
              .containsExactly("shipping 2");
          assertThat(rows(alice.get("/groups").get("groups"), "name", "lagRecords"))
              .containsExactly("shipping 2");
          assertThat(row(alice.get("/groups/shipping"), "lagRecords")).isEqualTo("2");
        });

    for (String path : List.of("", "/partitions", "/explanation")) {
      assertThat(alice.get("/topics/orders" + path).toString()).doesNotContain("secret");
    }
    for (String path :
        List.of("", "/partitions", "/offsets", "/history", "/bookmarks", "/explanation")) {
      assertThat(alice.get("/groups/shipping" + path).toString()).doesNotContain("secret");
    }
    assertThat(alice.get("/activity?topic=orders").at("/series/producedRecords").isArray())
        .isTrue();
    assertThat(alice.get("/topics/orders").get("configs")).isEmpty();
    assertThat(rows(alice.get("/topics").get("topics"), "cleanupPolicy")).containsExactly("null");
    assertThat(alice.get("/nodes/1/explanation").toString()).doesNotContain("secret");
  }

  @Test
  void everythingElseIsDenied() {
    for (String line :
        """
        GET /cluster
        GET /activity
        GET /activity?node=1
        GET /activity?topic=secret
        GET /activity?group=secret-group
        GET /activity?queue=secret
        GET /queues/secret/bindings
        GET /topics/secret
        GET /topics/absent
        GET /topics/secret/partitions
        GET /topics/secret/explanation
        POST /topics {'name':'new'}
        PATCH /topics/secret {'partitionCount':1}
        PATCH /topics/orders {'partitionCount':2}
        PATCH /topics/orders {'configs':{'retention.ms':1000}}
        DELETE /topics/orders
        GET /groups/secret-group
        GET /groups/secret-group/partitions
        GET /groups/secret-group/offsets
        GET /groups/secret-group/history
        GET /groups/secret-group/bookmarks
        GET /groups/secret-group/explanation
        POST /groups/secret-group/pause
        POST /groups/secret-group/undo {'historyId':1}
        POST /groups/secret-group/reset {'to':'history','historyId':1}
        DELETE /groups/shipping
        DELETE /groups/shipping/bookmarks/both
        POST /groups/shipping/reset {'to':'end'}
        POST /groups/shipping/reset {'to':'history','historyId':2,'topics':[{'topic':'secret'}]}
        POST /groups/shipping/offsets {'offsets':[{'topic':'secret','partition':0,'offset':1}]}
        """
            .lines()
            .toList()) {
      String[] call = (line + " ").split(" ", 3);
      assertThat(alice.problem(call[0], call[1], call[2].strip()))
          .as(line)
          .startsWith("403 PERMISSION_DENIED");
    }
    assertThat(admin.offsets("shipping")).containsExactly("1", "0");
  }

  @Test
  void theClustersTotalsOmitHiddenTopics() {
    Api operator = as("operator");
    // A response omits the sample if reading it takes too long.
    JsonNode cluster =
        eventually()
            .until(() -> operator.get("/cluster"), got -> got.hasNonNull("sampleTimeMillis"));

    assertThat(row(cluster, "topicCount", "partitionCount", "sizeBytes", "lagRecords"))
        .isEqualTo("0 0 0 0");
    assertThat(rows(operator.get("/groups").get("groups"), "lagRecords", "topics"))
        .containsOnly("null []");
  }

  @Test
  void aTopicCanBeCreatedWithoutPermissionToDescribeIt() {
    assertThat(row(as("maker").post("/topics", "{'name':'made'}"), "name", "configs"))
        .isEqualTo("made []");
  }

  @Test
  void exchangesShowOnlyTheBindingsThatAPrincipalMayDescribe() {
    declare("/", "logs", "shipping", "secret");
    declare("a/b", "<x> y", "secret");

    assertThat(
            rows(admin.get("/exchanges").get("exchanges"), "vhost", "name", "type", "bindingCount"))
        .containsExactly("a/b <x> y topic 1", "/ logs topic 2");
    assertThat(
            rows(
                admin.get("/exchanges/%3Cx%3E%20y?vhost=a/b").get("bindings"),
                "destinationType",
                "destination",
                "routingKey"))
        .containsExactly("queue secret a.#");
    assertThat(row(admin.get("/exchanges?search=LOG"), "total")).isEqualTo("1");
    assertThat(rows(alice.get("/exchanges").get("exchanges"), "name", "bindingCount"))
        .containsExactly("logs 1");
    assertThat(rows(alice.get("/exchanges/logs").get("bindings"), "destination"))
        .containsExactly("shipping");
    assertThat(alice.problem("GET", "/exchanges/%3Cx%3E%20y?vhost=a/b", "")).startsWith("403");
  }

  /** Writes the catalog entries of a topic exchange that is bound to these queues. */
  private static void declare(String host, String name, String... queues) {
    Exchange exchange =
        Exchange.newBuilder()
            .setVirtualHost(host)
            .setName(name)
            .setType(ExchangeType.EXCHANGE_TYPE_TOPIC)
            .setTopic(ResourceNames.exchangeTopic(host, name))
            .build();
    CatalogChange change =
        CatalogChange.NONE.put(
            ExchangeEntries.key(exchange), CatalogChange.ANY, exchange.toByteArray());
    for (String queue : queues) {
      StoredBinding binding =
          StoredBinding.newBuilder()
              .setSourceTopic(exchange.getTopic())
              .setBinding(
                  Binding.newBuilder()
                      .setDestinationType(Binding.DestinationType.QUEUE)
                      .setDestination(queue)
                      .setResource(queue)
                      .setRoutingKey("a.#"))
              .build();
      change = change.put(ExchangeEntries.key(binding), CatalogChange.ANY, binding.toByteArray());
    }
    CatalogChange all = change;
    eventually()
        .ignoreExceptions()
        .untilAsserted(() -> NodeProbe.of(CLUSTER).broker().catalog().change(all).join());
  }

  private static Api as(String user) {
    return new Api(TestHttp.as(CLUSTER, 1, user));
  }
}

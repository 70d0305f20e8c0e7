package dev.funes.http.management;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.Channel;
import dev.funes.http.management.ProvisionedBroker.Client;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Sends the requests of provisioning tools, and checks the fields that they read. */
@Tag("cluster")
@Tag("portable")
class ToolRequestsTest {
  @RegisterExtension static final ProvisionedBroker BROKER = new ProvisionedBroker();

  /**
   * One resource of Terraform's RabbitMQ provider.
   *
   * @param state the fields that it compares with its configuration
   */
  private record Managed(String path, String body, String state) {
    Managed(String path, String body) {
      this(path, body, body);
    }
  }

  private static final List<Managed> TERRAFORM =
      List.of(
          new Managed(
              "vhosts/@v",
              "{'description':'shop','tags':'','default_queue_type':'quorum','tracing':false}",
              "{'name':'@v','description':'shop','default_queue_type':'quorum','tracing':false}"),
          new Managed(
              "users/@app",
              "{'name':'','tags':'policymaker,custom','password':'secret'}",
              "{'name':'@app','tags':['policymaker','custom']}"),
          new Managed("permissions/@v/@app", "{'configure':'^orders','write':'.*','read':''}"),
          new Managed(
              "exchanges/@v/events",
              "{'type':'headers','durable':true,'auto_delete':false,'arguments':{'alternate-exchange':'rest','note':'x'}}"),
          new Managed(
              "queues/@v/orders",
              "{'durable':true,'auto_delete':false,'arguments':{'x-queue-type':'quorum','x-quorum-initial-group-size':3,'x-overflow':'drop-head','x-queue-leader-locator':'balanced','x-dead-letter-strategy':'at-most-once','x-message-ttl':60000}}"),
          new Managed(
              "policies/@v/limit",
              "{'pattern':'^orders$','apply-to':'queues','priority':1,'definition':{'max-length':1000}}"),
          new Managed(
              "operator-policies/@v/cap",
              "{'pattern':'.*','apply-to':'queues','priority':0,'definition':{'max-length':5000}}"));

  private static final String TOPIC_PERMISSION = "'exchange':'amq.topic','write':'^a','read':'.*'";
  private static final String BINDINGS = "bindings/@v/e/events/q/orders";
  private static final String BINDING = "'routing_key':'a/b.#','arguments':{'x-match':'all','n':1}";

  @Test
  void terraformFindsNothingToChangeInASecondRunAndDestroysEverything() {
    Client terraform = BROKER.user("@terraform", "administrator");
    for (Managed each : TERRAFORM) {
      terraform.expect("404 GET %s\n201 PUT %s %s".formatted(each.path, each.path, each.body));
    }
    terraform.expect("201 PUT topic-permissions/@v/@app {" + TOPIC_PERMISSION + "}");
    String location =
        terraform
            .send("POST " + BINDINGS + " {'vhost':'','properties_key':''," + BINDING + "}")
            .headers()
            .firstValue("Location")
            .orElseThrow();
    String key = location.substring(location.lastIndexOf('/') + 1);

    for (Managed each : TERRAFORM) {
      String columns = String.join(",", (Iterable<String>) BROKER.json(each.state)::fieldNames);
      terraform.reads(each.path + "?columns=" + columns, each.state);
    }
    terraform.reads("vhost-limits/@v", "[]");
    terraform.reads(
        "topic-permissions/@v/@app", "[{'user':'@app','vhost':'@v'," + TOPIC_PERMISSION + "}]");
    terraform.reads(
        BINDINGS + "?columns=routing_key,arguments,properties_key",
        "[{" + BINDING + ",'properties_key':'" + URLDecoder.decode(key, UTF_8) + "'}]");

    // An update repeats the requests, and removes the limits of the virtual host.
    List<Object> before = ProvisionedBroker.isFunes() ? BROKER.metadata() : List.of();
    TERRAFORM.forEach(each -> terraform.expect("204 PUT " + each.path + " " + each.body));
    terraform.expect("204 DELETE vhost-limits/@v/max-queues");
    assertThat(ProvisionedBroker.isFunes() ? BROKER.metadata() : List.of()).isEqualTo(before);

    terraform.expect(
        "204 DELETE " + BINDINGS + "/" + key + "\n204 DELETE topic-permissions/@v/@app");
    terraform.reads(BINDINGS, "[]");
    TERRAFORM
        .reversed()
        .forEach(
            each -> terraform.expect("204 DELETE %s\n404 GET %s".formatted(each.path, each.path)));
  }

  @Test
  void nServiceBusSetsItsDeliveryLimitOnce() throws Exception {
    BROKER.root().expect("201 PUT vhosts/@v {}");
    Client endpoint = BROKER.user("@endpoint", "policymaker");
    BROKER.permit("@endpoint", "@v", ".*", ".*", ".*");
    Channel channel = BROKER.connect("@endpoint", "@v").createChannel();
    assertThat(endpoint.get("overview").get("rabbitmq_version").asText()).startsWith("4.");
    assertThat(endpoint.get("feature-flags").findValuesAsText("name")).contains("stream_queue");

    assertThat(start(channel, endpoint)).isTrue();
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() ->
            endpoint.reads(
                "queues/@v/Sales?columns=delivery_limit,policy,effective_policy_definition",
                "{'delivery_limit':100000,'policy':'nsb.Sales.delivery-limit','effective_policy_definition':{'delivery-limit':100000}}"));
    assertThat(start(channel, endpoint)).isFalse();

    channel.confirmSelect();
    channel.basicPublish("Sales", "", null, new byte[1]);
    channel.waitForConfirmsOrDie();
    for (int attempt = 0; attempt < 25; attempt++) {
      channel.basicReject(
          await()
              .pollDelay(Duration.ZERO)
              .until(() -> channel.basicGet("Sales", false), Objects::nonNull)
              .getEnvelope()
              .getDeliveryTag(),
          true);
    }
  }

  /** The library of rabbitmqadmin v2 rejects a list in which one item lacks one of these. */
  @Test
  void listsHaveTheFieldsThatTypedClientsRequire() throws Exception {
    Client administrator = BROKER.user("@u", "administrator");
    administrator.expect("201 PUT vhosts/@v {}");
    Channel channel = BROKER.connect("@u", "@v").createChannel();
    channel.basicConsume(channel.queueDeclare().getQueue(), (_, _) -> {}, _ -> {});
    Map<String, String> required =
        Map.of(
            "queues/@v", "name vhost type durable auto_delete exclusive arguments",
            "exchanges/@v", "name vhost type durable auto_delete arguments",
            "bindings/@v", "vhost source destination destination_type routing_key arguments",
            "feature-flags", "name state desc doc_url stability provided_by",
            "nodes",
                "name uptime run_queue processors os_pid fd_total proc_total mem_limit mem_alarm disk_free_limit disk_free_alarm rates_mode enabled_plugins being_drained",
            "users", "name tags password_hash",
            "vhosts/@v/connections", "name node protocol user vhost connected_at client_properties",
            "vhosts/@v/channels",
                "number name vhost state consumer_count confirm prefetch_count messages_unacknowledged messages_unconfirmed connection_details.name connection_details.peer_host connection_details.peer_port",
            "consumers/@v",
                "consumer_tag active ack_required prefetch_count exclusive arguments consumer_timeout queue.name queue.vhost channel_details.number channel_details.name channel_details.connection_name channel_details.node channel_details.peer_host channel_details.peer_port channel_details.user");
    required.forEach((path, fields) ->
        await()
            .atMost(Duration.ofSeconds(30))
            .untilAsserted(() ->
                assertThat(administrator.get(path))
                    .as(path)
                    .isNotEmpty()
                    .allSatisfy(item ->
                        assertThat(fields.split(" ", -1))
                            .noneMatch(
                                field -> item.at("/" + field.replace('.', '/')).isMissingNode()))));
    administrator.reads("parameters/shovel/@v", "[]");
  }

  /** Does what the transport does when an endpoint starts. Returns true if it sets a policy. */
  private static boolean start(Channel channel, Client endpoint) throws Exception {
    channel.queueDeclare("Sales", true, false, false, Map.of("x-queue-type", "quorum"));
    channel.exchangeDeclare("Sales", "fanout", true);
    channel.queueBind("Sales", "Sales", "");
    JsonNode queue =
        await()
            .atMost(Duration.ofSeconds(60))
            .until(
                () -> endpoint.get("queues/@v/Sales"),
                json -> json.has("effective_policy_definition"));
    if (queue.path("delivery_limit").asInt() == 100_000) {
      return false;
    }
    // It refuses to start if something else has set a limit or a policy.
    assertThat(queue.findValues("x-delivery-limit")).isEmpty();
    assertThat(queue.get("effective_policy_definition")).isEmpty();
    assertThat(queue.hasNonNull("policy")).isFalse();
    endpoint.expect(
        "201 PUT policies/@v/nsb.Sales.delivery-limit {'apply-to':'quorum_queues','definition':{'delivery-limit':100000},'pattern':'^Sales$','priority':0}");
    return true;
  }
}

package dev.funes.http.management;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import dev.funes.http.management.ProvisionedBroker.Client;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Connections, channels and consumers in the management API. */
@Tag("cluster")
@Tag("portable")
class ConnectionListsTest {
  @RegisterExtension static final ProvisionedBroker BROKER = new ProvisionedBroker();

  private final Client root = BROKER.root();

  @Test
  void theListsCoverAllNodesAndFollowChanges() throws Exception {
    Channel first = connect("@ann", "management", 1).createChannel();
    first.queueDeclare("q", true, false, false, Map.of("x-single-active-consumer", true));
    first.confirmSelect();
    first.basicQos(7);
    first.basicConsume("q", false, "a", (_, _) -> {}, _ -> {});
    first.basicPublish("", "q", null, new byte[1]);
    Channel second = connect("@bob", "", 2).createChannel(5);
    second.basicConsume("q", true, "b", (_, _) -> {}, _ -> {});

    eventually(() -> {
      root.reads(
          "vhosts/@v/connections?sort=user&columns=user,vhost,protocol,channels,peer_host,user_provided_name",
          "[%s,%s]".formatted(connection("@ann"), connection("@bob")));
      root.reads(
          "vhosts/@v/channels?sort=number&columns=number,confirm,prefetch_count,consumer_count,messages_unacknowledged",
          "[{'number':1,'confirm':true,'prefetch_count':7,'consumer_count':1,'messages_unacknowledged':1},"
              + "{'number':5,'confirm':false,'prefetch_count':0,'consumer_count':1,'messages_unacknowledged':0}]");
      root.reads(
          "consumers/@v?sort=consumer_tag&columns=consumer_tag,ack_required,prefetch_count,activity_status,queue.name,channel_details.user",
          "[{'consumer_tag':'a','ack_required':true,'prefetch_count':7,'activity_status':'single_active','queue':{'name':'q'},'channel_details':{'user':'@ann'}},"
              + "{'consumer_tag':'b','ack_required':false,'prefetch_count':0,'activity_status':'waiting','queue':{'name':'q'},'channel_details':{'user':'@bob'}}]");
    });
    BROKER.as("@ann").reads("consumers?columns=consumer_tag", "[{'consumer_tag':'a'}]");
    assertThat(BROKER.user("@eve", "management").get("consumers")).isEmpty();
    assertThat(root.get("channels/" + name("vhosts/@v/channels?sort=number")).get("user").asText())
        .isEqualTo(BROKER.named("@ann"));

    second.basicCancel("b");
    eventually(() -> root.reads("consumers/@v?columns=consumer_tag", "[{'consumer_tag':'a'}]"));
    first.close();
    eventually(() -> {
      root.reads("consumers/@v", "[]");
      root.reads("vhosts/@v/channels?columns=number", "[{'number':5}]");
    });
  }

  @Test
  void aUserSeesAndClosesOnlyItsOwnConnections() throws Exception {
    Connection ann = connect("@ann", "management", 1);
    Connection bob = connect("@bob", "", 2);
    Connection cat = connect("@cat", "", 2);
    Client monitor = BROKER.user("@monitor", "monitoring");
    eventually(() ->
        assertThat(monitor.get("connections").findValuesAsText("vhost"))
            .filteredOn(BROKER.named("@v")::equals)
            .hasSize(3));
    BROKER.as("@ann").reads("connections?columns=user", "[{'user':'@ann'}]");
    BROKER.as("@bob").expect("401 GET connections");
    String ofBob = "connections/" + name("connections/username/@bob");
    assertThat(BROKER.as("@ann").send("DELETE " + ofBob).status()).isIn(401, 404);
    monitor.expect("200 GET " + ofBob + "\n401 DELETE " + ofBob);
    assertThat(bob.isOpen()).isTrue();

    BROKER.as("@ann").expect("204 DELETE connections/" + name("connections/username/@ann"));
    BROKER.user("@administrator", "administrator").expect("204 DELETE " + ofBob);
    await().until(() -> !ann.isOpen() && !bob.isOpen());
    eventually(() -> root.expect("404 GET " + ofBob));
    assertThat(cat.isOpen()).isTrue();
    root.expect("204 DELETE vhosts/@v");
    await().until(() -> !cat.isOpen());
  }

  private Connection connect(String user, String tags, int node) throws Exception {
    root.send("PUT vhosts/@v {}").ok();
    BROKER.user(user, tags);
    BROKER.permit(user, "@v", ".*", ".*", ".*");
    return BROKER.connect(user, ProvisionedBroker.PASSWORD, "@v", node);
  }

  private String name(String list) {
    return URLEncoder.encode(root.get(list).at("/0/name").asText(), UTF_8).replace("+", "%20");
  }

  private static String connection(String user) {
    return "{'user':'%s','vhost':'@v','protocol':'AMQP 0-9-1','channels':1,'peer_host':'127.0.0.1','user_provided_name':'@connection'}"
        .formatted(user);
  }

  /** RabbitMQ updates its lists every five seconds. */
  private static void eventually(ThrowingRunnable check) {
    await().atMost(Duration.ofSeconds(60)).untilAsserted(check);
  }
}

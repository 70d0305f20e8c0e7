package dev.funes.access;

import static dev.funes.access.SecureNode.ADMIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.client.AccessRule.Operation;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** STOMP with RabbitMQ's virtual hosts and permissions. */
@Tag("slow")
class StompAccessTest {
  @RegisterExtension static final SecureNode NODE = new SecureNode();

  private static final Map<String, String> DURABLE = Map.of("durable", "true");

  @Test
  void aHostWithADotSelectsAStoredVirtualHostAndIsOtherwiseAnAddress() throws Exception {
    NODE.manage("PUT", "vhosts/shop.prod", Map.of());
    ProtocolClient shop =
        Protocol.AMQP.connect(
            NODE, ADMIN, new Destination(Destination.Type.KEY, "shop.prod", "dot"));
    shop.subscribe();
    StompAccess standard = topic(ADMIN, "/", "dot").subscribe(Map.of());

    topic(ADMIN, "shop.prod", "dot").send("shop");
    topic(ADMIN, "broker.example.com", "dot").send("standard");

    assertReceives(standard, "standard");
    assertReceives(shop, "shop");
    Login outsider = user("outsider", "/");
    assertThatThrownBy(() -> topic(outsider, "shop.prod", "dot"))
        .hasMessageContaining("access to vhost 'shop.prod' refused for user 'outsider'");
  }

  @Test
  void aVirtualHostNamedLikeTheNodeGetsOnlyTheUsersWithoutAccessToTheDefaultOne() throws Exception {
    NODE.manage("PUT", "vhosts/localhost", Map.of());
    StompAccess tenant = topic(user("tenant", "localhost"), "localhost", "own").subscribe(Map.of());
    StompAccess standard = topic(ADMIN, "/", "own").subscribe(Map.of());

    tenant.send("tenant");
    topic(ADMIN, "localhost", "own").send("standard");

    assertReceives(standard, "standard");
    assertReceives(tenant, "tenant");
  }

  @Test
  void aBindingWithoutArgumentsInTheDefaultHostIsResumedThere() throws Exception {
    NODE.close(topic(ADMIN, "old.prod", "kept").subscribe(older("admin", "kept")));
    topic(ADMIN, "old.prod", "kept").send("backlog");
    NODE.manage("PUT", "vhosts/old.prod", Map.of());

    StompAccess moved = topic(ADMIN, "old.prod", "kept").subscribe(DURABLE);
    moved.send("moved");
    assertReceives(moved, "moved");
    StompAccess back = topic(ADMIN, "/", "kept").subscribe(DURABLE);
    assertReceives(back, "backlog");

    back.acknowledgeAll();
    String queue = older("admin", "kept").get("x-queue-name");
    assertThat(NODE.admin.queues().describe(queue).summary().figures().ackedTotal()).isOne();
    back.deleteSubscription();
    assertThat(NODE.manage("GET", "queues/%2F", Map.of()).findValuesAsText("name"))
        .doesNotContain(queue);
  }

  @Test
  void aNewDurableSubscriptionStaysInItsVirtualHost() throws Exception {
    NODE.manage("PUT", "vhosts/new.prod", Map.of());
    NODE.close(topic(ADMIN, "/", "apart").subscribe(DURABLE));
    topic(ADMIN, "/", "apart").send("standard");

    StompAccess tenant = topic(ADMIN, "new.prod", "apart").subscribe(DURABLE);
    tenant.send("tenant");

    assertReceives(topic(ADMIN, "/", "apart").subscribe(DURABLE), "standard");
    assertReceives(tenant, "tenant");
  }

  @Test
  void aDurableSubscriptionPassesToAnotherUserOnlyWhenItsOwnerHasLostAccess() throws Exception {
    StompAccess sender = topic(ADMIN, "/", "rotated");
    NODE.close(topic(user("v1", "/"), "/", "rotated").subscribe(older("v1", "rotated")));
    sender.send("backlog");
    StompAccess neighbor = topic(user("neighbor", "/"), "/", "rotated").subscribe(DURABLE);

    for (int version = 2; version <= 3; version++) {
      NODE.admin.security().deleteUser("v" + (version - 1));
      Login successor = NODE.createUser("v" + version);
      NODE.allow(successor.name(), Operation.ALL, "stomp-subscription-", "exchange.amq.topic");
      for (int connection = 0; connection < 2; connection++) {
        StompAccess client = topic(successor, "/", "rotated").subscribe(DURABLE);
        assertReceives(client, "backlog");
        NODE.close(client);
      }
    }

    StompAccess returned = topic(user("v1", "/"), "/", "rotated").subscribe(DURABLE);
    sender.send("later");
    assertReceives(neighbor, "later");
    assertReceives(returned, "later");
    assertThat(NODE.manage("GET", "bindings", Map.of()).findValuesAsText("routing_key"))
        .filteredOn("rotated"::equals)
        .hasSize(3);
  }

  @Test
  void aTemporaryQueueHasAPrefixThatItsUserMayUse() throws Exception {
    for (String prefix : List.of("stomp-subscription-", "amq.gen-")) {
      Login login = NODE.createUser(prefix);
      NODE.permit(prefix, "/", "^" + prefix + "|^amq.direct$");
      for (var headers : List.of(Map.<String, String>of(), Map.of("x-max-length", "5"))) {
        var exchange = new Destination(Destination.Type.EXCHANGE, "/", "amq.direct/key");
        StompAccess client = NODE.track(new StompAccess(NODE, login, exchange)).subscribe(headers);
        client.send(prefix);
        assertReceives(client, prefix);
      }
    }
  }

  @Test
  void aTopicPermissionMatchesTheWholePattern() throws Exception {
    Login login = user("reader", "/");
    for (String pattern : List.of("#.pub", "a+b.*")) {
      NODE.confine("reader", "\\.pub$|^a\\+b");
      StompAccess client = topic(login, "/", pattern).subscribe(Map.of());
      topic(ADMIN, "/", "a+b.pub").send("public");
      assertReceives(client, "public");
    }

    NODE.confine("reader", "^#$");
    assertThatThrownBy(() -> topic(login, "/", "#.pub").subscribe())
        .hasMessageContaining("ACCESS_DENIED");
  }

  /** The headers that leave the queue of a subscription, and a binding without arguments. */
  private static Map<String, String> older(String user, String key) {
    byte[] identity = String.join("\0", user, "0", "/topic/" + key).getBytes(UTF_8);
    return Map.of(
        "durable",
        "true",
        "x-queue-name",
        "stomp-subscription-" + UUID.nameUUIDFromBytes(identity));
  }

  private static Login user(String name, String host) {
    Login login = NODE.createUser(name);
    NODE.permit(name, host, ".*");
    return login;
  }

  private static StompAccess topic(Login login, String host, String key) throws Exception {
    return NODE.track(
        new StompAccess(NODE, login, new Destination(Destination.Type.KEY, host, key)));
  }

  private static void assertReceives(ProtocolClient client, String... bodies) {
    client.awaitMessage(bodies[bodies.length - 1]);
    assertThat(client.received).containsExactly(bodies);
  }
}

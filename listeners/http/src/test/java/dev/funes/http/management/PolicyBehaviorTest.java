package dev.funes.http.management;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import dev.funes.http.TestHttp;
import dev.funes.server.testing.FunesCluster;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * What policies do to messages. With {@code -Damqp.peer=HOST:PORT} and {@code
 * -Dmanagement.peer=HOST:PORT}, it runs against RabbitMQ.
 */
@Tag("cluster")
@Tag("portable")
class PolicyBehaviorTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1).withListener("http").withListener("amqp");

  private static final String PEER = System.getProperty("management.peer");
  private static final List<String> TYPES = List.of("classic", "quorum");
  private static final String TO_DEAD =
      "'dead-letter-exchange':'','dead-letter-routing-key':'dead'";

  private PolicyClient api;
  private Connection connection;
  private Channel channel;

  @BeforeEach
  void open() throws Exception {
    TestHttp http =
        PEER == null
            ? TestHttp.of(CLUSTER, 1)
            : new TestHttp(
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
                "http://" + PEER,
                List.of("Authorization", TestHttp.basic("guest", "guest")));
    api = new PolicyClient(http, "policies-" + System.nanoTime());
    api.put("vhosts/V", "{}");
    ConnectionFactory factory = new ConnectionFactory();
    factory.setUri(
        "amqp://%s/%s"
            .formatted(
                PEER == null ? CLUSTER.address("amqp", 1) : System.getProperty("amqp.peer"),
                api.host()));
    factory.setAutomaticRecoveryEnabled(false);
    connection = factory.newConnection();
    channel = connection.createChannel();
    channel.confirmSelect();
    api.queue("dead", "classic", "");
  }

  @AfterEach
  void close() {
    connection.abort();
    if (PEER != null) {
      api.delete("vhosts/V");
    }
  }

  @Test
  void theLowestLimitApplies() throws Exception {
    for (String type : TYPES) {
      for (List<Integer> limits : List.of(List.of(2, 3, 4), List.of(4, 2, 3), List.of(3, 4, 2))) {
        String queue = type + limits.getFirst();
        api.policy(queue, "'max-length':" + limits.get(0));
        api.operatorPolicy(queue, "'max-length':" + limits.get(1));
        api.queue(queue, type, "'x-max-length':" + limits.get(2));
        send(queue, "a", "b", "c", "d");

        assertThat(drain(queue)).as(queue).containsExactly("c", "d");
      }
    }
  }

  @Test
  void anOverflowArgumentTakesPrecedenceOnlyInAClassicQueue() throws Exception {
    for (String type : TYPES) {
      api.policy(type + "1", "'max-length':1,'overflow':'reject-publish'");
      api.queue(type + "1", type, "'x-overflow':'drop-head'");
      api.policy(type + "2", "'max-length':1");
      api.queue(type + "2", type, "'x-overflow':'reject-publish'");
      api.policy(type + "3", "'max-length':1,'overflow':'drop-head'");
      api.operatorPolicy(type + "3", "'overflow':'reject-publish'");
      api.queue(type + "3", type, "");
      api.policy(type + "4", "'max-length':1,'overflow':'reject-publish-dlx'");
      api.queue(type + "4", type, "");
    }
    List<String> rejecting = new ArrayList<>();
    for (String queue :
        TYPES.stream().flatMap(t -> "1234".chars().mapToObj(n -> t + (char) n)).toList()) {
      send(queue, "a", "b", "c", "d");
      if (drain(queue).contains("a")) {
        rejecting.add(queue);
      }
    }

    assertThat(rejecting)
        .containsExactly("classic2", "classic3", "classic4", "quorum1", "quorum2", "quorum3");
  }

  @Test
  void aDeadLetterArgumentTakesPrecedenceKeyByKey() throws Exception {
    api.queue("own", "classic", "");
    for (String type : TYPES) {
      api.policy(type + "1", "'dead-letter-exchange':'missing','dead-letter-routing-key':'dead'");
      api.queue(type + "1", type, "'x-dead-letter-exchange':''");
      api.policy(type + "2", TO_DEAD);
      api.queue(type + "2", type, "'x-dead-letter-exchange':'','x-dead-letter-routing-key':'own'");
      reject(type + "1");
      reject(type + "2");

      assertThat(next("dead").getBody()).asString(UTF_8).isEqualTo(type + "1");
      assertThat(next("own").getBody()).asString(UTF_8).isEqualTo(type + "2");
    }
  }

  @Test
  void changesReachAnExistingQueueWhichKeepsItsDeclaration() throws Exception {
    for (String type : TYPES) {
      api.queue(type, type, "");
      send(type, "a", "b", "c");
      api.policy(type, "'max-length':2," + TO_DEAD);
      send(type, "d");
      assertThat(next("dead").getBody()).asString(UTF_8).isEqualTo("a");
      assertThat(next("dead").getBody()).asString(UTF_8).isEqualTo("b");

      api.policy(type, "'message-ttl':1000,'consumer-timeout':60000," + TO_DEAD);
      api.queue(type, type, "");
      assertThat(api.get("queues/V/" + type + "?columns=arguments"))
          .isEqualTo("{'arguments':{'x-queue-type':'%s'}}".formatted(type));
      drain(type);
      send(type, "late");
      eventually().until(() -> drain("dead").contains("late"));

      api.policy(type, "'max-length':0");
      eventually().until(() -> send(type, "x") && drain(type).isEmpty());
      api.delete("policies/V/" + type);
      eventually().until(() -> send(type, "x") && drain(type).contains("x"));
    }
  }

  @Test
  void aMessageKeepsTheTimeToLiveThatThePoliciesHadAtItsArrival() throws Exception {
    for (String type : TYPES) {
      api.queue(type, type, "");
      send(type, "backlog");
      api.policy(type, "'message-ttl':1," + TO_DEAD);
      send(type, "short");
      api.policy(type, "'message-ttl':3600000," + TO_DEAD);
      send(type, "long");
      api.policy(type, "'message-ttl':1," + TO_DEAD);

      assertThat(channel.basicGet(type, true).getBody()).asString(UTF_8).isEqualTo("backlog");
      assertThat(next("dead").getBody()).asString(UTF_8).isEqualTo("short");
      assertThat(drain(type)).containsExactly("long");
    }
  }

  @Test
  void onlyTheHighestPolicyThatSuitsTheQueueApplies() throws Exception {
    String policy = "{'pattern':'%s','priority':%d,'apply-to':'%s','definition':{%s}}";
    api.put("policies/V/low", policy.formatted("^(?!dead)", -1, "all", "'max-length':1"));
    api.put("policies/V/c", policy.formatted("typed", 1, "classic_queues", "'max-length':2"));
    api.put("policies/V/q", policy.formatted("typed", 1, "quorum_queues", "'max-length':3"));
    api.put("policies/V/e", policy.formatted(".", 9, "exchanges", "'max-length':4"));
    api.put("policies/V/s", policy.formatted(".", 9, "queues", "'max-age':'1D'"));
    api.put("policies/V/dl", policy.formatted("limit", 2, "queues", "'delivery-limit':4"));
    api.put("policies/V/mode", policy.formatted("lazy", 2, "queues", "'queue-mode':'lazy'"));
    List<Integer> lengths = new ArrayList<>();
    for (String name : List.of("plain", "typed", "limit", "lazy")) {
      for (String type : TYPES) {
        api.queue(type + name, type, "");
        send(type + name, "a", "b", "c", "d", "e");
        lengths.add(drain(type + name).size());
      }
    }
    assertThat(lengths).containsExactly(1, 1, 2, 3, 1, 5, 5, 1);

    api.delete("policies/V/c");
    eventually().until(() -> send("classictyped", "a", "b") && drain("classictyped").size() == 1);
  }

  @Test
  void aStreamTakesOnlyAPolicyWhoseKeysSuitIt() {
    api.put("policies/V/ttl", "{'pattern':'log','priority':9,'definition':{'message-ttl':1}}");
    api.policy("log", "'max-age':'2h'");
    api.queue("log", "stream", "'x-max-age':'1h'");

    String path = "queues/V/log";
    assertThat(api.field(path, "/type")).contains("stream");
    assertThat(api.field(path, "/policy")).contains("log");
    assertThat(api.field(path, "/arguments/x-max-age")).contains("1h");
    assertThat(api.get("definitions/V")).contains("x-max-age", "stream");
  }

  @Test
  void aDeliveryLimitReplacesTheDefaultAndOtherwiseTheLowerOneApplies() throws Exception {
    api.policy("default", "'delivery-limit':100000");
    api.queue("default", "quorum", "");
    api.policy("off", "'delivery-limit':-1");
    api.queue("off", "quorum", "");
    api.policy("own", "'delivery-limit':-1");
    api.queue("own", "quorum", "'x-delivery-limit':20");
    api.policy("low", "'delivery-limit':-1," + TO_DEAD);
    api.operatorPolicy("low", "'delivery-limit':1");
    api.queue("low", "quorum", "'x-delivery-limit':-1");

    assertField("default", "/delivery_limit", "100000");
    assertField("default", "/policy", "default");
    assertField("default", "/effective_policy_definition/delivery-limit", "100000");
    assertField("off", "/delivery_limit", "unlimited");
    assertField("own", "/delivery_limit", "20");
    assertField("low", "/operator_policy", "low");
    assertField("low", "/effective_policy_definition/delivery-limit", "1");
    send("low", "poison");
    for (int i = 0; i < 2; i++) {
      channel.basicReject(next("low").getEnvelope().getDeliveryTag(), true);
    }
    assertThat(next("dead").getBody()).asString(UTF_8).isEqualTo("poison");
  }

  @Test
  void aChangedConsumerTimeoutAppliesToAHeldMessage() throws Exception {
    Channel raised = connection.createChannel();
    Channel lowered = connection.createChannel();
    api.policy("raised", "'consumer-timeout':3000");
    api.policy("lowered", "'consumer-timeout':3600000");
    for (String queue : List.of("raised", "lowered")) {
      api.queue(queue, "classic", "");
      send(queue, "held");
    }
    assertThat(raised.basicGet("raised", false)).isNotNull();
    api.policy("raised", "'consumer-timeout':3600000");
    assertThat(lowered.basicGet("lowered", false)).isNotNull();
    api.policy("lowered", "'consumer-timeout':4500");

    eventually().until(() -> !lowered.isOpen() || !raised.isOpen());

    assertThat(raised.getCloseReason()).isNull();
    assertThat(lowered.getCloseReason()).hasMessageContaining("4500 ms");
  }

  @Test
  void deadLettersThatAreOwedCountAsMessagesAndOutlastAPurge() throws Exception {
    api.policy(
        "owed",
        "'dead-letter-exchange':'missing','dead-letter-strategy':'at-least-once','overflow':'reject-publish'");
    api.queue("owed", "quorum", "");
    reject("owed");
    send("owed", "a", "b");

    assertThat(channel.queuePurge("owed").getMessageCount()).isEqualTo(2);

    assertField("owed", "/messages_dlx", "1");
    assertField("owed", "/messages", "1");
  }

  @Test
  void aPurgeLeavesNoDeadLetterForAnExchangeThatIsDeclaredLater() throws Exception {
    api.policy("capped", "'max-length':1,'dead-letter-exchange':'late'");
    api.queue("capped", "classic", "");
    send("capped", "a", "b", "c");
    assertField("capped", "/messages_ready", "1");

    assertThat(channel.queuePurge("capped").getMessageCount()).isOne();

    channel.exchangeDeclare("late", "fanout");
    channel.queueBind("dead", "late", "");
    reject("capped");
    channel.queuePurge("capped");
    assertThat(next("dead").getBody()).asString(UTF_8).isEqualTo("capped");
  }

  @Test
  void anExclusiveQueueGetsThePolicyThatMatchesItsGeneratedName() throws Exception {
    api.put("policies/V/p", "{'pattern':'^amq[.]gen','definition':{" + TO_DEAD + "}}");
    String queue = channel.queueDeclare().getQueue();
    reject(queue);

    assertThat(next("dead").getBody()).asString(UTF_8).isEqualTo(queue);
  }

  @Test
  void anExchangeGetsAnAlternateUnlessItHasItsOwn() throws Exception {
    api.queue("own", "classic", "");
    channel.exchangeDeclare("rest", "fanout");
    channel.queueBind("dead", "rest", "");
    channel.queueBind("own", "amq.fanout", "");
    channel.exchangeDeclare("early", "direct");
    api.put("policies/V/ae", "{'pattern':'','definition':{'alternate-exchange':'rest'}}");
    channel.exchangeDeclare("early", "direct");
    channel.exchangeDeclare("late", "topic");
    api.put(
        "exchanges/V/with", "{'type':'direct','arguments':{'alternate-exchange':'amq.fanout'}}");
    for (String exchange : List.of("early", "late", "with", "amq.direct", "")) {
      channel.basicPublish(exchange, "nowhere", null, exchange.getBytes(UTF_8));
      channel.waitForConfirms();
    }

    assertThat(drain("dead")).containsExactly("early", "late", "amq.direct");
    assertThat(drain("own")).containsExactly("with");
    assertThat(api.field("exchanges/V/late", "/policy")).isEqualTo("ae");
    assertThat(api.get("exchanges/V/late?columns=arguments")).isEqualTo("{'arguments':{}}");

    api.delete("policies/V/ae");
    channel.basicPublish("early", "nowhere", null, new byte[0]);
    channel.waitForConfirms();
    assertThat(drain("dead")).isEmpty();
  }

  @Test
  void aQueueExpiresByThePolicyIfThatIsSooner() {
    api.queue("idle", "classic", "'x-expires':3600000");
    api.policy("idle", "'expires':500");

    eventually().until(() -> api.status("GET", "queues/V/idle?disable_stats=true", "") == 404);
  }

  @Test
  void theRoutesHaveRabbitMqsStatuses() {
    String body = "{'pattern':'x','definition':{'max-length':1}}";
    for (String root : List.of("policies", "operator-policies")) {
      String path = root + "/V/p";
      assertThat(api.status("GET", path, "")).isEqualTo(404);
      for (String bad :
          List.of(
              "{}",
              body.replace("'x'", "'('"),
              body.replace(":1", ":'1'"),
              body.replace(":1", ":-1"),
              body.replace(":1", ":1.5"),
              body.replace("max-length", "max-size"),
              body.replace("'max-length':1", ""),
              body.replace("'max-length':1", "'overflow':'never'"),
              body.replace("{'pattern'", "{'priority':'1','pattern'"),
              body.replace("{'pattern'", "{'apply-to':'topics','pattern'"))) {
        assertThat(api.status("PUT", path, bad)).as(bad).isEqualTo(400);
      }
      assertThat(api.status("PUT", path, body)).isEqualTo(201);
      assertThat(api.status("PUT", path, body)).isEqualTo(204);
      String json =
          "{'vhost':'%s','name':'p','pattern':'x','apply-to':'all','definition':{'max-length':1},'priority':0}"
              .formatted(api.host());
      assertThat(api.get(path)).isEqualTo(json);
      assertThat(api.get(root + "/V")).isEqualTo("[" + json + "]");
    }
    assertThat(
            api.status(
                "PUT", "operator-policies/V/p", "{'pattern':'','definition':{" + TO_DEAD + "}}"))
        .isEqualTo(400);

    String exported = api.get("definitions/V");
    String lists = api.get("policies/V") + api.get("operator-policies/V");
    api.delete("policies/V/p");
    api.delete("operator-policies/V/p");
    assertThat(api.status("DELETE", "policies/V/p", "")).isEqualTo(404);
    api.put("vhosts/V", "{}");
    String file = exported.replaceAll("'explanation':'[^']*'[^']*'',", "");
    assertThat(api.status("POST", "definitions/V", file)).isIn(201, 204);
    assertThat(api.get("policies/V") + api.get("operator-policies/V")).isEqualTo(lists);
  }

  private static ConditionFactory eventually() {
    return await().atMost(Duration.ofSeconds(60)).pollInSameThread();
  }

  private void assertField(String queue, String pointer, String value) {
    eventually()
        .untilAsserted(() ->
            assertThat(api.send("GET", "queues/V/" + queue, "").ok().at(pointer).asText())
                .isEqualTo(value));
  }

  /** Returns true if the queue has accepted every message. */
  private boolean send(String queue, String... bodies) throws Exception {
    boolean accepted = true;
    for (String body : bodies) {
      channel.basicPublish("", queue, null, body.getBytes(UTF_8));
      accepted &= channel.waitForConfirms();
    }
    return accepted;
  }

  /** Rejects a message whose body is the queue's name. */
  private void reject(String queue) throws Exception {
    send(queue, queue);
    channel.basicReject(next(queue).getEnvelope().getDeliveryTag(), false);
  }

  private GetResponse next(String queue) {
    return eventually().until(() -> channel.basicGet(queue, false), Objects::nonNull);
  }

  private List<String> drain(String queue) throws Exception {
    List<String> bodies = new ArrayList<>();
    for (GetResponse each; (each = channel.basicGet(queue, true)) != null; ) {
      bodies.add(new String(each.getBody(), UTF_8));
    }
    return bodies;
  }
}

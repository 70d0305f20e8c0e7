package dev.funes.mqtt;

import static dev.funes.mqtt.RawClient.connect;
import static dev.funes.mqtt.RawClient.message;
import static dev.funes.mqtt.RawClient.persistent;
import static dev.funes.mqtt.RawClient.withWill;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.broker.Broker;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.client.AccessRule;
import dev.funes.client.Admin;
import dev.funes.proto.v1.AccountSettings;
import dev.funes.proto.v1.AccountUpdate;
import dev.funes.proto.v1.AlterAccountsRequest;
import dev.funes.proto.v1.VirtualHostPermission;
import dev.funes.security.Principal;
import dev.funes.server.NodeBrokers;
import dev.funes.server.testing.FunesCluster;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.ConnectBuilder;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Users with RabbitMQ's permissions, on a node whose default virtual host is {@code iot}. */
@Tag("cluster")
class MqttPermissionsTest {
  @RegisterExtension
  static final FunesCluster cluster =
      FunesCluster.ofNodes(1)
          .withSecurity()
          .withListener(
              "mqtt",
              Map.of(
                  "virtual-host",
                  List.of("iot"),
                  "certificate-virtual-hosts",
                  List.of("shop:till")));

  private static final String PASSWORD = "a long enough password";

  @RegisterExtension final TlsClients clients = new TlsClients(cluster);

  @Test
  void theLoginOrTheCertificateOrTheSettingSelectsTheVirtualHost() throws Exception {
    permit("till", "shop");
    permit("urn:meter", "iot");
    permit("clerk", "shop", "iot");
    RawClient shop = client("shop:clerk", connect("")).subscribe(1, "where");
    RawClient iot = client("clerk", connect("")).subscribe(1, "where");

    client("urn:meter", connect("")).publish("where", "colon");
    clients.socket(clients.certificate("till")).connected(connect("")).publish("where", "mapped");
    client("iot:clerk", connect("")).publish("where", "named");

    assertThat(shop.bodies(1)).containsExactly("mapped");
    assertThat(iot.bodies(2)).containsExactly("colon", "named");
    assertThat(tryConnect("till", connect("t").protocolVersion(MqttVersion.MQTT_3_1_1)))
        .isEqualTo("05");
  }

  @Test
  void aDeniedMessageOfMqtt3IsNotAcknowledged() throws Exception {
    confine("valve", "^valve");
    for (int qos = 1; qos <= 2; qos++) {
      RawClient valve = client("valve", connect("v").protocolVersion(MqttVersion.MQTT_3_1_1));
      valve.send(message("core", "denied", 0, false, 0)).publish("valve", "allowed");

      valve.send(message("core", "denied", qos, false, 7));

      MqttMessageType response = qos == 1 ? MqttMessageType.PUBACK : MqttMessageType.PUBREC;
      assertThatThrownBy(() -> valve.next(response)).hasMessageStartingWith("closed before");
    }
  }

  @Test
  void aTopicPermissionAlsoConfinesQueues() throws Exception {
    permit("billing", "iot");
    RawClient billing = client("billing", connect("")).subscribe(1, "$queue/invoices");
    confine("lamp", "^(devices|\\$queue)\\.{username}");
    RawClient lamp = client("lamp", connect(""));

    assertThat(
            lamp.trySubscribe(
                1,
                "$queue/invoices",
                "$queue/new",
                "$share/g/#",
                "$queue/lamp",
                "$share/g/devices/lamp"))
        .containsExactly(0x87, 0x87, 0x87, 1, 1);
    assertThat(lamp.tryPublish("$queue/invoices", "forged", false)).startsWith("87");
    assertThat(tryConnect("lamp", withWill(connect(""), "$queue/invoices"))).startsWith("87");
    assertThat(billing.tryPublish("$queue/new", "", false)).startsWith("90 no queue");
    assertThat(lamp.publish("$queue/lamp", "own").bodies(1)).containsExactly("own");

    confine("lamp", "^devices");
    billing.publish("$queue/lamp", "secret");
    assertThat(lamp.rest()).map(RawClient::outcome).singleElement().asString().startsWith("87");
  }

  @Test
  void aSharedSubscriptionNeedsAPermissionOnItsQueue() throws Exception {
    permit("pool");
    String names = "^(amq\\.topic$|mqtt\\.share\\.pool/)";
    alter(
        "pool", AccountUpdate.newBuilder().setGrant(permission("iot", names).setConfigure(names)));
    RawClient pool = client("pool", connect(""));

    assertThat(pool.trySubscribe(1, "$share/pool/work", "$share/other/work"))
        .containsExactly(1, 0x87);
    assertThat(pool.publish("work", "job").bodies(1)).containsExactly("job");
  }

  @Test
  void aChangedPasswordDropsTheWill() throws Exception {
    List.of("stolen", "monitor").forEach(user -> permit(user, "iot"));
    RawClient monitor = client("monitor", connect("")).subscribe(1, "presence");
    RawClient stolen = client("stolen", withWill(connect(""), "presence"));
    var dropped =
        NodeBrokers.of(cluster.node(1)).metrics().registry().counter("sessions.wills.dropped");
    double before = dropped.count();

    alter(
        "stolen",
        AccountUpdate.newBuilder()
            .setPut(AccountSettings.newBuilder().setPassword("a replacement")));

    assertThat(stolen.error()).startsWith("87");
    await().atMost(RawClient.PATIENCE).until(() -> dropped.count() > before);
    assertThat(monitor.publish("presence", "end").bodies(1)).containsExactly("end");
  }

  @Test
  void aSessionPassesToAnotherUserOnceItsOwnerCannotConnect() throws Exception {
    List.of("first", "second", "third").forEach(user -> permit(user, "iot"));
    client("first", persistent("rotated")).subscribe(1, "rotated").disconnect();
    client("third", connect("")).publish("rotated", "backlog");
    assertThat(tryConnect("second", persistent("rotated"))).contains("belongs to another user");

    // A rule outlives its user.
    allow("first", AccessRule.ResourceType.TOPIC, "*");
    alter("first", AccountUpdate.newBuilder().setDelete(true));
    RawClient second = client("second", persistent("rotated"));
    assertThat(second.bodies(1)).containsExactly("backlog");
    second.disconnect();
    assertThat(tryConnect("third", connect("rotated"))).contains("belongs to another user");

    alter("second", AccountUpdate.newBuilder().setRevoke(permission("iot", "")));
    assertThat(client("third", connect("rotated")).resumed).isFalse();
  }

  @Test
  void anAccessRuleAllowsAQueueThatTheTopicPermissionDoesNot() throws Exception {
    confine("worker", "^devices");
    String queue = ResourceNames.queue("iot", "jobs");
    allow("worker", AccessRule.ResourceType.GROUP, queue);
    allow("worker", AccessRule.ResourceType.TOPIC, queue);

    RawClient worker = client("worker", connect("")).subscribe(1, "$queue/jobs");

    assertThat(worker.publish("$queue/jobs", "job").bodies(1)).containsExactly("job");
  }

  @Test
  void onlyWhatASessionMayReadIsSavedForIt() throws Exception {
    permit("hub", "/");
    permit("ruled");
    allow("ruled", AccessRule.ResourceType.MQTT_TOPIC, "own");
    client("/:ruled", persistent("ruled")).subscribe(1, "#").disconnect();
    RawClient hub = client("/:hub", connect("")).publish("own", "saved");
    var log = new ExchangeLog(NodeBrokers.of(cluster.node(1)), "/");

    try (Admin admin = TlsClients.admin(cluster)) {
      log.displace(admin, hub);
    }

    assertThat(log.savedBytes()).isLessThan(ExchangeLog.MIB.length());
    assertThat(client("/:ruled", persistent("ruled")).bodies(1)).containsExactly("saved");
  }

  private RawClient client(String login, ConnectBuilder connect) throws IOException {
    return clients.socket(clients.withoutCertificate()).connected(as(login, connect));
  }

  private String tryConnect(String login, ConnectBuilder connect) throws IOException {
    return clients.socket(clients.withoutCertificate()).tryConnect(as(login, connect));
  }

  private static ConnectBuilder as(String login, ConnectBuilder connect) {
    return connect.username(login).password(PASSWORD.getBytes(UTF_8));
  }

  private static void permit(String user, String... hosts) {
    alter(
        user,
        AccountUpdate.newBuilder().setPut(AccountSettings.newBuilder().setPassword(PASSWORD)));
    for (String host : hosts) {
      alter(user, AccountUpdate.newBuilder().setGrant(permission(host, ".*").setConfigure(".*")));
    }
  }

  private static void confine(String user, String topics) {
    permit(user, "iot");
    alter(
        user,
        AccountUpdate.newBuilder().setGrant(permission("iot", topics).setExchange("amq.topic")));
  }

  private static void allow(String user, AccessRule.ResourceType type, String name) {
    try (Admin admin = TlsClients.admin(cluster)) {
      admin
          .security()
          .addRules(List.of(AccessRule.allow(user, AccessRule.Operation.ALL, type, name)));
    }
  }

  private static VirtualHostPermission.Builder permission(String host, String expression) {
    return VirtualHostPermission.newBuilder()
        .setVirtualHost(host)
        .setRead(expression)
        .setWrite(expression);
  }

  private static void alter(String user, AccountUpdate.Builder update) {
    Broker broker = NodeBrokers.of(cluster.node(1));
    var admin = new Principal("admin", Principal.Kind.CERTIFICATE, Principal.NEVER, 0);
    broker
        .security()
        .alterAccounts(
            RequestContext.ofClient(admin, broker.connect("test", "")),
            AlterAccountsRequest.newBuilder().addUpdates(update.setUser(user)).build())
        .join();
  }
}

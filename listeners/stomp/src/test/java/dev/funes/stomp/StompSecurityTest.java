package dev.funes.stomp;

import static dev.funes.stomp.TestClient.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.AccessRuleFilter;
import dev.funes.client.Admin;
import dev.funes.client.CleanupSettings;
import dev.funes.client.ClientConfig;
import dev.funes.client.QueuePosition;
import dev.funes.client.QuotaLimits;
import dev.funes.client.Schema;
import dev.funes.client.SchemaType;
import dev.funes.client.TopicSchema;
import dev.funes.client.TopicSettings;
import dev.funes.gateway.AmqpHeader;
import dev.funes.server.testing.FunesCluster;
import dev.funes.testing.TestTls;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** TLS, logins, access rules and quotas. */
@Tag("slow")
class StompSecurityTest {
  @RegisterExtension
  static final FunesCluster cluster = FunesCluster.ofNodes(1).withSecurity().withListener("stomp");

  private static final String CONNECT = "CONNECT accept-version:1.2";
  private static Admin admin;

  private final List<TestClient> clients = new ArrayList<>();

  @BeforeAll
  static void openAdmin() {
    admin =
        Admin.open(
            ClientConfig.builder()
                .servers(cluster.addresses())
                .tls(cluster.caFile())
                .certificate(cluster.certificateFile("admin"), cluster.keyFile("admin"))
                .requestTimeout(PATIENCE)
                .build());
  }

  @AfterAll
  static void closeAdmin() {
    admin.close();
  }

  @AfterEach
  void disconnect() throws IOException {
    for (TestClient client : clients) {
      client.close();
    }
  }

  @Test
  void aPasswordWorksOnlyOverTlsAndUntilItsUserIsDeleted() throws IOException {
    String password = "with:colons\\and:a-backslash";
    String login = " login:paula passcode:" + password;
    admin.security().createUser("paula", password);
    admit("paula");
    assertThat(open(SslContextBuilder.forClient()).rejected(CONNECT)).contains("no password");
    assertThat(open(SslContextBuilder.forClient()).rejected(CONNECT + login + "x"))
        .doesNotContain(password);
    try (TestClient plaintext = new TestClient(new Socket("localhost", port()))) {
      assertThatThrownBy(() -> plaintext.connect("accept-version:1.2" + login))
          .isInstanceOf(IOException.class);
    }

    TestClient client = open(SslContextBuilder.forClient()).connect("accept-version:1.2" + login);
    admin.security().deleteUser("paula");
    assertThat(client.response().body()).contains("revoked");
  }

  @Test
  void accessRulesApplyToEachDestination() throws IOException {
    connect("admin").call("SEND destination:/queue/orders", "a");
    assertThat(open("carl").rejected(CONNECT))
        .startsWith("access to vhost '/' refused for user 'carl'");
    admit("carl");
    String hidden = connect("carl").rejected("SUBSCRIBE id:0 destination:/queue/orders");
    assertThat(connect("carl").rejected("SUBSCRIBE id:0 destination:/queue/none"))
        .isEqualTo(hidden.replace("orders", "none"));
    assertThat(connect("carl").rejected("SEND destination:/queue/orders")).contains("permission");
    assertThat(connect("carl").rejected("SEND destination:/topic/a")).contains("permission");
    assertThat(connect("carl").rejected("SUBSCRIBE id:0 destination:/topic/#"))
        .contains("permission");

    allow(Operation.WRITE, ResourceType.TOPIC);
    connect("carl").call("SEND destination:/queue/orders", "b");
    allow(Operation.READ, ResourceType.TOPIC);
    allow(Operation.READ, ResourceType.GROUP);
    TestClient reader = connect("carl");
    reader.call("SUBSCRIBE id:0 destination:/queue/orders");
    assertThat(reader.bodies(2)).containsExactly("a", "b");
    admin.security().removeRules(List.of(AccessRuleFilter.ALL.withPrincipal("carl")), false);
    assertThat(reader.response().header("code")).isEqualTo("ACCESS_DENIED");
  }

  @Test
  void rulesForMqttTopicsApplyToTopicDestinations() throws IOException {
    admin
        .security()
        .addRules(
            List.of(
                AccessRule.allow("lamp", Operation.ALL, ResourceType.MQTT_TOPIC, "devices/%u/#")));
    assertThat(connect("lamp").rejected("SEND destination:/topic/devices.door.set"))
        .contains("devices/door/set");
    assertThat(connect("lamp").rejected("SUBSCRIBE id:0 destination:/topic/devices.door.*"))
        .contains("devices/door/+");
    TestClient lamp = connect("lamp");
    lamp.call("SUBSCRIBE id:0 destination:/topic/#.set");

    connect("admin").call("SEND destination:/topic/devices.door.set", "hidden");
    lamp.call("SEND destination:/topic/devices.lamp.set", "own");

    assertThat(lamp.bodies(1)).containsExactly("own");
  }

  @Test
  void anImpersonatorSetsAnyUserId() throws IOException {
    String file =
        """
        vhosts: []
        users: [{name: relay, tags: impersonator, permissions: {/: {configure: ., write: ., read: .}}}]
        """;
    admin
        .definitions()
        .apply(admin.definitions().plan("f", file.getBytes(StandardCharsets.UTF_8), false));

    connect("relay").call("SEND destination:/queue/relayed user-id:other", "a");

    var stored = admin.queues().peek("relayed", QueuePosition.FIRST, 1).records().getFirst();
    assertThat(AmqpHeader.of(stored.record().headers()).property("user-id"))
        .asString()
        .isEqualTo("other");
  }

  @Test
  void aQuotaLimitsConnections() throws IOException {
    admin.security().alterQuota("quinn", QuotaLimits.NONE.withConnections(1));
    admit("quinn");
    connect("quinn");
    assertThat(open("quinn").rejected(CONNECT)).contains("quinn");
  }

  @Test
  void aByteRateQuotaDelaysOnlyItsUser() throws IOException {
    admin
        .security()
        .addRules(
            List.of(
                AccessRule.allow(
                    "rita", Operation.WRITE, ResourceType.TOPIC, "exchange.amq.topic")));
    admin.security().alterQuota("rita", QuotaLimits.NONE.withProduceBytesPerSecond(1024));
    TestClient watcher = connect("admin");
    watcher.call("SUBSCRIBE id:0 destination:/topic/rate");
    TestClient client = connect("rita");
    client.call("SEND destination:/topic/large", "x".repeat(500_000));

    client.write("SEND destination:/topic/rate", "waits");
    watcher.call("SEND destination:/topic/rate", "passes");
    admin.security().alterQuota("rita", QuotaLimits.NONE.withProduceBytesPerSecond(1 << 30));

    assertThat(watcher.bodies(2)).containsExactly("passes", "waits");
  }

  @Test
  void aBodyThatViolatesTheSchemaIsRejectedWithItsField() throws IOException {
    TestClient reader = connect("admin");
    reader.call("SUBSCRIBE id:0 destination:/queue/typed");
    admin
        .schemas()
        .register(
            "typed", Schema.of(SchemaType.JSON, "{\"properties\":{\"n\":{\"type\":\"integer\"}}}"));
    admin.alterTopic(
        "typed", TopicSettings.DEFAULTS, CleanupSettings.DEFAULTS, TopicSchema.of("typed"));

    TestClient sender = connect("admin");
    sender.write("SEND destination:/queue/typed", "{\"n\":\"x\"}");
    TestClient.Reply error = sender.response();
    reader.call("SEND destination:/queue/typed", "{\"n\":1}");

    assertThat(error.header("code")).isEqualTo("INVALID");
    assertThat(error.body()).contains("field n");
    assertThat(reader.bodies(1)).containsExactly("{\"n\":1}");
  }

  @Test
  void webSocketWorksInsideTls() throws Exception {
    CompletableFuture<String> response = new CompletableFuture<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
            response.complete(text.toString());
            return response;
          }
        };
    try (HttpClient http = HttpClient.newBuilder().sslContext(tls(certificate("admin"))).build()) {
      WebSocket socket =
          http.newWebSocketBuilder()
              .buildAsync(URI.create("wss://localhost:" + port()), listener)
              .get();
      try {
        socket.sendText("CONNECT\naccept-version:1.2\n\n\0", true).get();
        assertThat(response.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS))
            .startsWith("CONNECTED");
      } finally {
        socket.abort();
      }
    }
  }

  /** Any rule lets a user connect. */
  private static void admit(String user) {
    admin
        .security()
        .addRules(List.of(AccessRule.allow(user, Operation.READ, ResourceType.TOPIC, "other")));
  }

  private static void allow(Operation operation, ResourceType type) {
    admin.security().addRules(List.of(AccessRule.allow("carl", operation, type, "orders")));
  }

  private TestClient connect(String user) throws IOException {
    return open(user).connect("accept-version:1.2");
  }

  private TestClient open(String user) throws IOException {
    return open(certificate(user));
  }

  private TestClient open(SslContextBuilder builder) throws IOException {
    clients.add(new TestClient(tls(builder).getSocketFactory().createSocket("localhost", port())));
    return clients.getLast();
  }

  private static SslContextBuilder certificate(String user) {
    return TestTls.withCertificate(cluster.certificateFile(user), cluster.keyFile(user));
  }

  private static SSLContext tls(SslContextBuilder builder) throws IOException {
    return TestTls.trusting(cluster.caFile(), builder);
  }

  private static int port() {
    return TestClient.port(cluster.address("stomp", 1));
  }
}

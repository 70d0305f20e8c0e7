package dev.funes.http.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.ShutdownSignalException;
import dev.funes.cluster.CatalogKind;
import dev.funes.http.TestHttp;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A secure cluster that test classes share, or the RabbitMQ named by {@code -Damqp.peer=HOST:PORT}
 * and {@code -Dmanagement.peer=HOST:PORT}. In requests and names, {@code @} stands for a prefix of
 * the current test, and an apostrophe for a quotation mark. Users and virtual hosts with that
 * prefix are deleted after the test.
 */
final class ProvisionedBroker implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback {
  static final String PASSWORD = "secret";

  private static final String PEER = System.getProperty("amqp.peer");
  private static final String PEER_MANAGEMENT = System.getProperty("management.peer");
  private static final int NODES = 2;

  private final List<Connection> connections = new ArrayList<>();
  private FunesCluster cluster;
  private TestHttp anonymous;
  private TestHttp root;
  private String prefix;

  private record Running(FunesCluster cluster, ExtensionContext context) implements AutoCloseable {
    @Override
    public void close() {
      cluster.afterAll(context);
    }
  }

  interface ChannelWork {
    void run(Channel channel) throws Exception;
  }

  /** Sends requests as one user. */
  final class Client {
    final TestHttp http;

    private Client(TestHttp http) {
      this.http = http;
    }

    TestHttp.Reply send(String request) {
      String[] parts = named(request).split(" ", 3);
      return http.send(
          parts[0], "/api/" + parts[1], parts.length == 3 ? parts[2].replace('\'', '"') : "");
    }

    /** Each line has a status and a request. */
    void expect(String lines) {
      for (String line : lines.lines().toList()) {
        TestHttp.Reply reply = send(line.substring(4));
        assertThat(reply.status())
            .as("%s: %s", line, reply.text())
            .isEqualTo(Integer.parseInt(line.substring(0, 3)));
      }
    }

    JsonNode get(String path) {
      return send("GET " + path).ok();
    }

    /** Compares the response with JSON, in any order of fields. */
    void reads(String path, String json) {
      assertThat(get(path)).as(path).isEqualTo(json(json));
    }
  }

  static boolean isFunes() {
    return PEER == null;
  }

  static void onlyFunes() {
    Assumptions.assumeTrue(isFunes());
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    if (PEER != null) {
      anonymous =
          new TestHttp(
              HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
              "http://" + PEER_MANAGEMENT,
              List.of());
      root = anonymous.withHeader("Authorization", TestHttp.basic("guest", "guest"));
      return;
    }
    ExtensionContext.Store store = context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL);
    if (store.get(Running.class) == null) {
      FunesCluster nodes =
          FunesCluster.ofNodes(NODES)
              .withListener("http")
              .withListener("amqp")
              .withListener("mqtt")
              .withSecurity();
      nodes.beforeAll(context.getRoot());
      store.put(Running.class, new Running(nodes, context.getRoot()));
    }
    cluster = store.get(Running.class, Running.class).cluster();
    anonymous = TestHttp.overTls(cluster, 1);
    root = TestHttp.as(cluster, NODES, "admin");
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    prefix = "provisioning-" + UUID.randomUUID().toString().substring(0, 8) + "-";
  }

  @Override
  public void afterEach(ExtensionContext context) {
    connections.forEach(Connection::abort);
    connections.clear();
    for (String kind : List.of("vhosts", "users")) {
      root().get(kind + "?columns=name").findValuesAsText("name").stream()
          .filter(name -> name.startsWith(prefix))
          .forEach(name -> root().expect("204 DELETE " + kind + "/" + name));
    }
  }

  FunesCluster cluster() {
    onlyFunes();
    return cluster;
  }

  /** The users, and the versions of all definitions. Only a change makes two results differ. */
  List<Object> metadata() {
    var metadata = cluster().node(1).replica().metadata();
    return List.of(
        cluster.node(1).replica().view().security(),
        metadata.catalog().entries().stream()
            .filter(entry -> !entry.name().startsWith("funes."))
            .filter(entry -> entry.key().kind() != CatalogKind.DELETED_TOPIC)
            .map(entry -> entry.name() + " " + entry.version())
            .toList());
  }

  JsonNode json(String text) {
    return new TestHttp.Reply(200, null, named(text).replace('\'', '"')).json();
  }

  String named(String text) {
    return text.replace("@", prefix);
  }

  /** RabbitMQ's administrator, or Funes's super-user. */
  Client root() {
    return new Client(root);
  }

  Client as(String user) {
    return as(user, PASSWORD);
  }

  Client as(String user, String password) {
    return new Client(anonymous.withHeader("Authorization", TestHttp.basic(named(user), password)));
  }

  Client user(String user, String tags) {
    root().send("PUT users/%s {'password':'%s','tags':'%s'}".formatted(user, PASSWORD, tags)).ok();
    return as(user);
  }

  void permit(String user, String host, String configure, String write, String read) {
    root()
        .send(
            "PUT permissions/%s/%s {'configure':'%s','write':'%s','read':'%s'}"
                .formatted(host, user, configure, write, read))
        .ok();
  }

  Connection connect(String user, String host) throws Exception {
    return connect(user, PASSWORD, host, 1);
  }

  Connection connect(String user, String password, String host, int node) throws Exception {
    String[] address = (PEER == null ? cluster.address("amqp", node) : PEER).split(":", 2);
    ConnectionFactory factory = new ConnectionFactory();
    factory.setHost(address[0]);
    factory.setPort(Integer.parseInt(address[1]));
    factory.setUsername(named(user));
    factory.setPassword(password);
    factory.setVirtualHost(named(host));
    factory.setAutomaticRecoveryEnabled(false);
    if (PEER == null) {
      factory.useSslProtocol(TestHttp.tls(cluster, null));
    }
    connections.add(factory.newConnection(named("@connection")));
    return connections.getLast();
  }

  /** Returns false if the broker closes the channel with 403. */
  static boolean isAllowed(Connection connection, ChannelWork work) throws Exception {
    Channel channel = connection.createChannel();
    try {
      channel.confirmSelect();
      work.run(channel);
      channel.waitForConfirmsOrDie();
      channel.close();
      return true;
    } catch (IOException | ShutdownSignalException e) {
      assertThat(((AMQP.Channel.Close) channel.getCloseReason().getReason()).getReplyCode())
          .as(e.toString())
          .isEqualTo(403);
      return false;
    }
  }
}

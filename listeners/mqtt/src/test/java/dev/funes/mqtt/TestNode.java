package dev.funes.mqtt;

import dev.funes.broker.Broker;
import dev.funes.broker.host.VirtualHosts;
import dev.funes.client.ClientConfig;
import dev.funes.proto.v1.VirtualHost;
import dev.funes.server.NodeBrokers;
import dev.funes.server.testing.FunesCluster;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.ConnectBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * One node that test classes share. It closes the raw clients of a test after it. With {@code
 * -Dmqtt.peer=HOST:PORT}, the tests run against that broker instead.
 */
final class TestNode implements BeforeAllCallback, AfterEachCallback {
  private static final String PEER = System.getProperty("mqtt.peer");

  private final List<RawClient> clients = new ArrayList<>();
  private FunesCluster cluster;

  private record Running(FunesCluster cluster, ExtensionContext context) implements AutoCloseable {
    @Override
    public void close() {
      cluster.afterAll(context);
    }
  }

  static boolean isFunes() {
    return PEER == null;
  }

  /** Skips the rest of a test against another broker. */
  static void assumeFunes(String difference) {
    Assumptions.assumeTrue(isFunes(), difference);
  }

  /** Returns a name that no other test uses. */
  static String unique() {
    return "t" + UUID.randomUUID().toString().substring(0, 8);
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    if (!isFunes()) {
      return;
    }
    ExtensionContext root = context.getRoot();
    ExtensionContext.Store store = root.getStore(ExtensionContext.Namespace.GLOBAL);
    if (store.get(Running.class) == null) {
      FunesCluster node = FunesCluster.ofNodes(1).withListener("mqtt");
      node.beforeAll(root);
      store.put(Running.class, new Running(node, root));
    }
    cluster = store.get(Running.class, Running.class).cluster();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    clients.forEach(RawClient::close);
    clients.clear();
  }

  String address() {
    return isFunes() ? cluster.address("mqtt", 1) : PEER;
  }

  Broker broker() {
    assumeFunes("needs the node");
    return NodeBrokers.of(cluster.node(1));
  }

  String grpcAddress() {
    assumeFunes("needs the native API");
    return cluster.address(1);
  }

  ClientConfig nativeConfig() {
    assumeFunes("needs the native API");
    return ClientConfig.builder()
        .servers(cluster.addresses())
        .requestTimeout(RawClient.PATIENCE)
        .build();
  }

  /** Stores a virtual host that no other test uses. */
  String virtualHost() {
    String name = unique();
    VirtualHosts.put(
            broker(),
            NodeBrokers.unrestricted(broker()),
            VirtualHost.newBuilder().setName(name).build())
        .join();
    return name;
  }

  RawClient client(String virtualHost, ConnectBuilder connect) {
    return socket().connected(connect.username(virtualHost + ":guest"));
  }

  /** Opens a socket, without a CONNECT. */
  RawClient socket() {
    clients.add(new RawClient(address()));
    return clients.getLast();
  }

  /** Connects with MQTT 5 and a clean session. */
  RawClient client() {
    return socket().connected(RawClient.connect(""));
  }
}

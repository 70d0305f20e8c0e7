package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.testing.FreePorts;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class FormerBehaviorsTest implements MqttCallback {
  private static final String PASSWORD = "a long enough password";
  private static final String EXPORT =
      """
      {"rabbit_version": "4.1.0",
       "vhosts": [{"name": "shop", "limits": {"max-queues": 5}}],
       "parameters": [{"component": "vhost-limits", "vhost": "shop", "name": "limits", "value": {"max-queues": 5}}],
       "users": [{"name": "health", "password": "%1$s", "tags": [], "limits": {"max-connections": 1}},
                 {"name": "door", "password": "%1$s", "tags": []}],
       "permissions": [{"user": "door", "vhost": "/", "configure": ".*", "write": ".*", "read": ".*"}],
       "policies": [{"name": "ttl", "vhost": "/", "pattern": "^mqtt", "apply-to": "queues", "definition": {"message-ttl": 1}}]}
      """
          .formatted(PASSWORD);

  @TempDir Path directory;
  private int port;
  private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

  @Test
  void eachSwitchBringsItsBehaviorBack() throws Exception {
    try (FileCluster cluster =
        new FileCluster(
            directory,
            1,
            "former-behaviors: [connect-without-permission, skip-imported-limits, ignore-mqtt-ttl-policies, filter-as-written]\n")) {
      port = FreePorts.pick(1).getFirst();
      cluster.edit("{id: 1,", "{id: 1, mqtt-port: " + port + ",");
      cluster.home.run("security init --config %s", cluster.config).succeeded();
      cluster.start(1);
      cluster.awaitHealthy();
      Cli.Result applied =
          cluster.run("apply --yes " + Files.writeString(directory.resolve("rabbit.json"), EXPORT));
      assertThat(applied.text() + applied.err())
          .contains("user 'health' cannot be enforced", "vhost 'shop' cannot be enforced");

      try (MqttClient client = connect("health", "probe")) {
        assertThatThrownBy(() -> client.subscribe("command", 1)).isInstanceOf(MqttException.class);
        client.disconnect();
      }
      try (MqttClient client = connect("door", "device")) {
        client.subscribe("command", 1);
        client.disconnect();
      }
      try (MqttClient client = connect("door", "sender")) {
        client.publish("command", "open".getBytes(UTF_8), 1, false);
        client.disconnect();
      }
      try (MqttClient client = connect("door", "device")) {
        String message = received.poll(30, TimeUnit.SECONDS);
        client.disconnect();
        assertThat(message).isEqualTo("open");
      }
      assertFiltersReadRecordsAsWritten(cluster);
    }
  }

  private void assertFiltersReadRecordsAsWritten(FileCluster cluster) throws Exception {
    String id = "{'name':'id','type':'int'}";
    register(cluster, id);
    cluster.run("topic create orders");
    cluster.run("produce orders {\"id\":1}");
    register(cluster, id + ",{'name':'region','type':'string','default':'eu'}");
    cluster.run("produce orders {\"id\":2}");

    assertThat(cluster.run("replay orders --decode --filter !has(json.region)").lines())
        .containsExactly("{\"id\":1}");
    assertThat(cluster.run("replay orders --decode --filter json.region=='eu'").lines())
        .containsExactly("{\"id\":2,\"region\":\"eu\"}");
  }

  private void register(FileCluster cluster, String fields) throws Exception {
    String schema = "{'type':'record','name':'R','fields':[" + fields + "]}";
    Path file = Files.writeString(directory.resolve("order.avsc"), schema.replace('\'', '"'));
    cluster.run("schema register orders-value --type avro " + file);
  }

  private MqttClient connect(String user, String id) throws Exception {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null);
    try (InputStream in = Files.newInputStream(directory.resolve("security/ca.pem"))) {
      trusted.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, trust.getTrustManagers(), null);
    MqttConnectOptions options = new MqttConnectOptions();
    options.setSocketFactory(tls.getSocketFactory());
    options.setUserName(user);
    options.setPassword(PASSWORD.toCharArray());
    options.setCleanSession(!id.equals("device"));
    MqttClient client = new MqttClient("ssl://127.0.0.1:" + port, id, new MemoryPersistence());
    client.setCallback(this);
    client.connect(options);
    return client;
  }

  @Override
  public void messageArrived(String topic, MqttMessage message) {
    received.add(new String(message.getPayload(), UTF_8));
  }

  @Override
  public void connectionLost(Throwable cause) {
    received.add(cause.toString());
  }

  @Override
  public void deliveryComplete(IMqttDeliveryToken token) {}
}

package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.security.pki.CertifiedKey;
import dev.funes.server.FunesNode;
import dev.funes.server.NodeConfig;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with a company's server certificate and identity provider. */
@Tag("slow")
final class CompanyClusterTest {
  private static final List<String> CLIENT_PORTS =
      List.of(
          "port", "http-port", "kafka-port", "amqp-port", "aws-port", "mqtt-port", "stomp-port");
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Map<String, Integer> PORTS_OF_FIRST = new HashMap<>();
  private static final List<FunesNode> NODES = new CopyOnWriteArrayList<>();
  private static final List<String> FATAL_ERRORS = new CopyOnWriteArrayList<>();

  @TempDir static Path directory;
  private static Home home;
  private static CompanyAuthority company;
  private static IdentityProvider provider;

  @BeforeAll
  static void start() throws Exception {
    home = new Home(directory);
    company = new CompanyAuthority();
    provider = new IdentityProvider(company);
    company.writeRoot(directory);
    company.install(company.issue(90, "127.0.0.1"), directory);
    String yaml =
        """
        cluster: company
        data: %s/data-{id}
        raft-groups: 1
        nodes: [%s]
        security:
          ca: ca.pem
          certificate: node-{id}.pem
          key: node-{id}.key
          super-users: [admin]
          server-certificate: server.pem
          server-key: server.key
          server-ca: company.pem
          issuers: %s
        """
            .formatted(directory, nodes(), provider.settings());
    Path config = Files.writeString(directory.resolve("cluster.yaml"), yaml);
    home.run("security init -c %s", config).succeeded();
    try (var threads = Executors.newCachedThreadPool()) {
      for (NodeConfig node : NodeConfig.loadAll(config, false)) {
        threads.execute(
            () -> NODES.add(FunesNode.start(node, (message, _) -> FATAL_ERRORS.add(message))));
      }
    }
    home.run("cluster status --wait-healthy --timeout 90s").succeeded();
  }

  private static String nodes() throws IOException {
    var free = FreePorts.pick(3 * (CLIENT_PORTS.size() + 1)).iterator();
    StringBuilder nodes = new StringBuilder();
    for (int id = 1; id <= 3; id++) {
      nodes.append("{id: %d, host: 127.0.0.1, raft-port: %d".formatted(id, free.next()));
      for (String key : CLIENT_PORTS) {
        int port = free.next();
        PORTS_OF_FIRST.putIfAbsent(key, port);
        nodes.append(", %s: %d".formatted(key, port));
      }
      nodes.append("},");
    }
    return nodes.toString();
  }

  @AfterAll
  static void stop() {
    try (var threads = Executors.newCachedThreadPool()) {
      NODES.forEach(node -> threads.execute(node::close));
    }
    provider.close();
    assertThat(FATAL_ERRORS).isEmpty();
  }

  @Test
  void theGeneratedProfileAndKafkaSettingsWork() throws Exception {
    Properties kafka = new Properties();
    try (var in = Files.newInputStream(directory.resolve("security-admin/user-admin.properties"))) {
      kafka.load(in);
    }
    home.run("topic create orders").succeeded();

    try (var producer =
        new KafkaProducer<>(kafka, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", "hello")).get();
    }

    assertThat(home.run("consume orders -o start -e").succeeded().text()).contains("hello");
  }

  @Test
  void everyClientPortPresentsARenewedCertificate() throws Exception {
    CertifiedKey renewed = company.issue(10, "127.0.0.1");

    company.install(renewed, directory);

    await().atMost(PATIENCE).until(() -> presentedOn("port").equals(renewed.certificate()));
    for (String port : CLIENT_PORTS) {
      assertThat(presentedOn(port)).as(port).isEqualTo(renewed.certificate());
    }
    Instant expiry = renewed.certificate().getNotAfter().toInstant();
    assertThat(metrics(provider.token()).body())
        .contains("seconds{certificate=\"server\"} " + (double) expiry.getEpochSecond());
    assertThat(status()).contains("the server certificate of node 1 expires at " + expiry);
  }

  @Test
  void aBrokenServerCertificateIsIgnoredAndDoesNotBlockTheRenewalOfTheNode() throws Exception {
    Certificate before = presentedOn("amqp-port");

    company.install(company.issue(90, "other.test"), directory);
    home.run("security issue -c %s --node 1 --days 5", directory.resolve("cluster.yaml"))
        .succeeded();

    await().atMost(PATIENCE).until(() -> status().contains("the certificate of node 1 expires"));
    assertThat(presentedOn("amqp-port")).isEqualTo(before);
  }

  @Test
  void tokensSurviveARotationAndAnOutage() throws Exception {
    String first = provider.token();
    assertThat(metrics(first).body()).contains("funes_token_keys 1", "funes_token_keys_failing 0");

    provider.down(true);
    provider.rotate();
    String second = provider.token();
    assertThat(metrics(second).statusCode()).isEqualTo(503);
    assertThat(metrics(first).body()).contains("funes_token_keys_failing 1");
    assertThat(status()).contains("node 1 cannot refresh its token keys", "HTTP 503");

    provider.down(false);
    await().atMost(PATIENCE).until(() -> metrics(second).statusCode() == 200);

    provider.rotate();
    var withdrawn = send(first);
    assertThat(metrics(provider.token()).statusCode()).isEqualTo(200);
    assertThat(withdrawn.join().statusCode()).isEqualTo(401);
  }

  private static String status() {
    Cli.Result result = home.run("cluster status");
    return result.text() + result.err();
  }

  private static Certificate presentedOn(String port) throws Exception {
    try (var socket =
        (SSLSocket)
            company
                .clientContext()
                .getSocketFactory()
                .createSocket("127.0.0.1", PORTS_OF_FIRST.get(port))) {
      socket.startHandshake();
      return socket.getSession().getPeerCertificates()[0];
    }
  }

  private static HttpResponse<String> metrics(String token) throws Exception {
    return send(token).join();
  }

  private static CompletableFuture<HttpResponse<String>> send(String token) throws Exception {
    URI uri = URI.create("https://127.0.0.1:" + PORTS_OF_FIRST.get("http-port") + "/metrics");
    HttpClient client = HttpClient.newBuilder().sslContext(company.clientContext()).build();
    return client
        .sendAsync(
            HttpRequest.newBuilder(uri)
                .timeout(PATIENCE)
                .header("Authorization", "Bearer " + token)
                .build(),
            HttpResponse.BodyHandlers.ofString())
        .whenComplete((_, _) -> client.shutdown());
  }
}

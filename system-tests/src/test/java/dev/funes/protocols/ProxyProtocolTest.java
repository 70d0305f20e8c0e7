package dev.funes.protocols;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.rabbitmq.client.ConnectionFactory;
import dev.funes.compatibility.Distribution;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Clients reach a node through HAProxy, which reports them under addresses for documentation. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs all of 127.0.0.0/8")
class ProxyProtocolTest {
  private static final Path HAPROXY = Path.of("/usr/sbin/haproxy");
  private static final String REQUEST =
      "GET /healthz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
  private static final String LISTENER =
      """
      listen port-%1$d
        bind 127.0.0.1:%1$d
        timeout connect 1m
        timeout client 1m
        timeout server 1m
        tcp-request connection set-src %3$s
        server node 127.0.0.1:%2$d source 127.0.0.2 %4$s
      """;

  @Test
  void onlyListedProxiesNameTheirClients(@TempDir Path directory) throws Exception {
    assumeTrue(Files.isExecutable(HAPROXY) || System.getenv("CI") != null, "needs HAProxy");
    List<Integer> ports = FreePorts.pick(7);
    Files.writeString(
        directory.resolve("cluster.yaml"),
        """
        cluster: proxied
        data: data
        nodes:
          - {id: 1, host: 127.0.0.1, port: %d, http-port: %d, amqp-port: %d, raft-port: %d,
             proxies: [127.0.0.2], http-proxies: [127.0.0.2/31, "::/0"], amqp-proxies: [127.0.0.0/8]}
        security: {ca: security/ca.pem, certificate: "security/{id}.pem", key: "security/{id}.key", super-users: [admin], tls-mode: allowed}
        """
            .formatted(ports.get(0), ports.get(1), ports.get(2), ports.get(3)));
    Path balancer =
        Files.writeString(
            directory.resolve("haproxy.cfg"),
            LISTENER.formatted(ports.get(4), ports.get(0), "ipv4(192.0.2.1)", "send-proxy-v2")
                + LISTENER.formatted(ports.get(5), ports.get(1), "ipv4(192.0.2.2)", "send-proxy-v2")
                + LISTENER.formatted(
                    ports.get(6), ports.get(2), "ipv6(2001:db8::3)", "send-proxy"));
    Process haproxy =
        new ProcessBuilder(HAPROXY.toString(), "-n", "100", "-f", balancer.toString()).start();
    try (Distribution funes = new Distribution(directory)) {
      funes.setEnvironment("FUNES_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
      funes.setEnvironment("FUNES_PROFILES_FILE", directory.resolve("profiles.json").toString());
      funes.run("security init --config cluster.yaml");
      funes.start("server --config cluster.yaml --node 1");
      funes.run("cluster status --wait-healthy --timeout 2m --server 127.0.0.1:" + ports.get(0));

      try (var _ = amqp(ports.get(6));
          var _ = amqp(ports.get(2))) {
        assertThat(
                funes.run(
                    "connection list --server 127.0.0.1:"
                        + ports.get(4)
                        + " --tls-ca security/ca.pem --tls-cert security-admin/user-admin.pem --tls-key security-admin/user-admin.key"))
            .anyMatch(row -> row.contains("grpc") && row.contains("192.0.2.1"))
            .anyMatch(row -> row.contains("amqp") && row.contains("2001:db8:"))
            .anyMatch(row -> row.contains("amqp") && row.contains("127.0.0.1"));
      }
      assertThat(
              send(
                  "127.0.0.1",
                  ports.get(5),
                  "DELETE /api/v1/topics/none" + REQUEST.substring(REQUEST.indexOf(" HTTP"))))
          .contains(" 404 ");
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(directory.resolve("data/audit/audit.log"))
                  .content()
                  .contains("192.0.2.2"));

      String header = "PROXY TCP4 192.0.2.9 127.0.0.1 1 2\r\n";
      assertThat(send("127.0.0.3", ports.get(1), header + REQUEST)).contains(" 200 ");
      assertThat(send("127.0.0.3", ports.get(1), "PROXY UNKNOWN\r\n" + REQUEST)).contains(" 200 ");
      assertThat(send("127.0.0.3", ports.get(1), "PROXY TCP4 nonsense\r\n" + REQUEST)).isEmpty();
      assertThat(send("127.0.0.1", ports.get(1), header + REQUEST)).doesNotContain(" 200 ");
    } finally {
      haproxy.destroyForcibly().waitFor();
    }
  }

  private static AutoCloseable amqp(int port) throws Exception {
    var factory = new ConnectionFactory();
    factory.setUri("amqp://127.0.0.1:" + port);
    return factory.newConnection();
  }

  private static String send(String from, int port, String text) throws IOException {
    try (Socket socket =
        new Socket(InetAddress.ofLiteral("127.0.0.1"), port, InetAddress.ofLiteral(from), 0)) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write(text.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}

package dev.funes.server.security;

import static dev.funes.server.security.SecureNodes.inDays;
import static dev.funes.server.security.SecureNodes.security;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClusterNode;
import dev.funes.client.NodeDescription;
import dev.funes.client.TopicSettings;
import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.security.pki.CertificateAuthority;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CertificateRenewalTest {
  private static final Duration WAIT = Duration.ofSeconds(60);

  /** The certificate with which the clients first connect expires while they run. */
  private static final Duration FIRST_VALIDITY = Duration.ofSeconds(15);

  @Test
  void certificatesAndTheAuthorityAreReplacedUnderLoadWithoutARestart(@TempDir Path directory)
      throws Exception {
    try (SecureNodes nodes = new SecureNodes(directory, 3)) {
      nodes.start(nodes.config(1, 2, security()));
      nodes.start(nodes.config(2, 2, security()));
      SecureNodes.awaitHealthy(nodes.admin());
      try (Admin admin = Admin.open(nodes.admin())) {
        admin.createTopic("events", LiveTraffic.PARTITIONS, TopicSettings.DEFAULTS);
        CertificateAuthority old = nodes.authority();
        Instant firstExpiry = Instant.now().plus(FIRST_VALIDITY);
        old.issueUser("admin", firstExpiry).write(nodes.file("admin.pem"), nodes.file("admin.key"));
        try (LiveTraffic traffic = new LiveTraffic(nodes.admin(), "events");
            Admin idle = Admin.open(nodes.admin())) {
          // However slow the machine is, the renewal must come before the expiry.
          CompletableFuture.runAsync(idle::listTopics)
              .thenRun(traffic::awaitProgress)
              .completeOnTimeout(null, FIRST_VALIDITY.toMillis() / 3, TimeUnit.MILLISECONDS)
              .join();
          old.issueUser("admin", inDays(1)).write(nodes.file("admin.pem"), nodes.file("admin.key"));
          CertificateAuthority next = CertificateAuthority.create(inDays(365));
          old.issueUser("admin", inDays(1)).write(nodes.file("old.pem"), nodes.file("old.key"));

          nodes.trust(old, next);
          renew(nodes, admin, old, inDays(100));
          traffic.awaitProgress();

          renew(nodes, admin, next, inDays(200));
          traffic.awaitProgress();
          assertThat(accepts(nodes, 1, "old")).isTrue();

          nodes.trust(next);
          await().atMost(WAIT).until(() -> !accepts(nodes, 1, "old") && !accepts(nodes, 2, "old"));
          assertThat(accepts(nodes, 1, "admin")).isTrue();

          // A new node opens new connections to every port, and trusts only the new authority.
          nodes.start(nodes.config(3, 3, security() + "join: true\n"));
          admin.addNode(new ClusterNode(3, "127.0.0.1", nodes.port(3), nodes.raftPort(3)));
          SecureNodes.awaitHealthy(nodes.admin());
          assertThat(admin.describeCluster().nodes()).hasSize(3);
          await().atMost(WAIT).until(() -> Instant.now().isAfter(firstExpiry));
          assertThat(idle.listTopics()).hasSize(1);
          traffic.awaitProgress();
          traffic.finish();
        }
      }
    }
  }

  private static void renew(
      SecureNodes nodes, Admin admin, CertificateAuthority authority, Instant expiry)
      throws IOException {
    nodes.issueAll(authority, expiry);
    await()
        .atMost(WAIT)
        .untilAsserted(() ->
            assertThat(admin.describeCluster().nodes())
                .extracting(NodeDescription::certificateExpiry)
                .containsExactly(expiry, expiry));
  }

  /** Whether a node accepts a new connection with the certificate in the named files. */
  private static boolean accepts(SecureNodes nodes, int id, String name) throws IOException {
    ManagedChannel channel = nodes.channel(id, name);
    try {
      return ClusterServiceGrpc.newBlockingStub(channel)
              .describeCluster(DescribeClusterRequest.getDefaultInstance())
              .getNodeId()
          == id;
    } catch (StatusRuntimeException e) {
      return false;
    } finally {
      channel.shutdownNow();
    }
  }
}

package dev.funes.server.security;

import static dev.funes.server.security.SecureNodes.security;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.NodeDescription;
import dev.funes.client.TopicSettings;
import dev.funes.server.TestClients;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The documented steps from a plaintext cluster to a secure one, under load. */
@Tag("slow")
class TlsMigrationTest {
  private static final Duration WAIT = Duration.ofSeconds(90);
  private static final int NODES = 3;
  private static final String USER = "app";
  private static final String PASSWORD = "a password for the test";

  @Test
  void threeRollingRestartsLoseNothingAndFailNoClient(@TempDir Path directory) throws Exception {
    try (SecureNodes nodes = new SecureNodes(directory, NODES)) {
      nodes.startAll("");
      ClientConfig plaintext = nodes.plaintext().build();
      SecureNodes.awaitHealthy(plaintext);
      try (Admin admin = Admin.open(plaintext)) {
        admin.createTopic("old", LiveTraffic.PARTITIONS, TopicSettings.DEFAULTS);
        admin.createTopic("moved", LiveTraffic.PARTITIONS, TopicSettings.DEFAULTS);
      }

      try (LiveTraffic old = new LiveTraffic(plaintext, "old")) {
        old.awaitProgress();
        restartAll(nodes, "allowed", plaintext, old);
        createUser(nodes, "moved");
        try (LiveTraffic moved =
            new LiveTraffic(nodes.tls().password(USER, PASSWORD).build(), "moved")) {
          restartAll(nodes, "preferred", nodes.admin(), old, moved);
          old.finish();
          restartAll(nodes, "required", nodes.admin(), moved);
          moved.finish();
        }
      }

      try (Admin admin = Admin.open(plaintext)) {
        assertThatThrownBy(admin::listTopics).hasMessageContaining("requires TLS");
      }
    }
  }

  private static void restartAll(
      SecureNodes nodes, String mode, ClientConfig operator, LiveTraffic... traffic)
      throws IOException {
    for (int id = 1; id <= NODES; id++) {
      nodes.start(nodes.config(id, NODES, security("tls-mode: " + mode)));
      SecureNodes.awaitHealthy(operator);
      for (LiveTraffic each : traffic) {
        each.awaitProgress();
      }
    }
    try (Admin admin = Admin.open(operator)) {
      await() // A node that responds late is described without its details.
          .atMost(WAIT)
          .untilAsserted(() -> {
            var described = admin.describeCluster().nodes();
            assertThat(described).extracting(NodeDescription::tlsMode).containsOnly(mode);
            assertThat(described)
                .flatExtracting(NodeDescription::warnings)
                .hasSize(mode.equals("required") ? 0 : NODES);
          });
    }
  }

  /** Gives the user the topic and the group of one name. */
  private static void createUser(SecureNodes nodes, String name) {
    try (Admin admin = Admin.open(nodes.admin())) {
      var _ = admin.upgradeCluster(false);
      TestClients.createUser(admin, USER, PASSWORD);
      admin
          .security()
          .addRules(
              List.of(
                  AccessRule.allow(USER, Operation.ALL, ResourceType.TOPIC, name),
                  AccessRule.allow(USER, Operation.ALL, ResourceType.GROUP, name)));
    }
  }
}

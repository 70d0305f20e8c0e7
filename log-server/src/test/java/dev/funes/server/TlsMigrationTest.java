package dev.funes.server;

import static dev.funes.server.SecureNodes.security;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.NodeDetails;
import dev.funes.client.TopicSettings;
import dev.funes.proto.v1.AclEffect;
import dev.funes.proto.v1.AclOperation;
import dev.funes.proto.v1.AclPattern;
import dev.funes.proto.v1.AclResourceType;
import dev.funes.proto.v1.AclRule;
import dev.funes.proto.v1.AddAclsRequest;
import dev.funes.proto.v1.AlterUserRequest;
import dev.funes.proto.v1.SecurityServiceGrpc;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The documented steps from a plaintext cluster to a secure one, under load. */
@Tag("slow")
class TlsMigrationTest {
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
      var described = admin.describeClusterWithDetails().nodes();
      assertThat(described).extracting(NodeDetails::tlsMode).containsOnly(mode);
      assertThat(described)
          .flatExtracting(NodeDetails::warnings)
          .hasSize(mode.equals("required") ? 0 : NODES);
    }
  }

  /** Gives the user the topic and the group of one name. */
  private static void createUser(SecureNodes nodes, String name) throws IOException {
    try (Admin admin = Admin.open(nodes.admin())) {
      var _ = admin.upgradeCluster(false);
    }
    AclRule.Builder rule =
        AclRule.newBuilder()
            .setPrincipal(USER)
            .setHost("*")
            .setResourceName(name)
            .setPattern(AclPattern.ACL_PATTERN_LITERAL)
            .setOperation(AclOperation.ACL_OPERATION_ALL)
            .setEffect(AclEffect.ACL_EFFECT_ALLOW);
    ManagedChannel channel = nodes.channel(1, "admin");
    try {
      var service = SecurityServiceGrpc.newBlockingStub(channel);
      var _ =
          service.alterUser(
              AlterUserRequest.newBuilder().setName(USER).setPassword(PASSWORD).build());
      var _ =
          service.addAcls(
              AddAclsRequest.newBuilder()
                  .addRules(rule.setResourceType(AclResourceType.ACL_RESOURCE_TYPE_TOPIC))
                  .addRules(rule.setResourceType(AclResourceType.ACL_RESOURCE_TYPE_GROUP))
                  .build());
    } finally {
      channel.shutdownNow();
    }
  }
}

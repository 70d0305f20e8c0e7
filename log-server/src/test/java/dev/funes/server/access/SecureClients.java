package dev.funes.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.OffsetReset;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.AclEffect;
import dev.funes.proto.v1.AclFilter;
import dev.funes.proto.v1.AclOperation;
import dev.funes.proto.v1.AclPattern;
import dev.funes.proto.v1.AclResourceType;
import dev.funes.proto.v1.AddAclsRequest;
import dev.funes.proto.v1.RemoveAclsRequest;
import dev.funes.proto.v1.SecurityServiceGrpc;
import dev.funes.server.testing.FunesCluster;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Connects to a secure cluster as any user, and changes its access rules. */
final class SecureClients implements AutoCloseable {
  static final Duration WAIT_MAX = Duration.ofSeconds(60);

  private final FunesCluster cluster;
  private final Map<String, ManagedChannel> channels = new HashMap<>();
  private final Admin admin;

  SecureClients(FunesCluster cluster) {
    this.cluster = cluster;
    this.admin = Admin.open(config("admin"));
    cluster.awaitPreferredLeaders();
    await().atMost(WAIT_MAX).until(this::isSettled);
  }

  /** Calls without the Java client are not retried, so leadership must no longer move. */
  private boolean isSettled() {
    Placement placement = cluster.node(1).replica().placement();
    RaftGroupId metadata = RaftGroupId.METADATA;
    NodeId preferred = placement.preferredLeader(metadata);
    return cluster.node(preferred.value()).replica().status(metadata).leaderReady()
        && cluster.nodes().stream()
            .allMatch(node -> preferred.equals(node.replica().leader(metadata)))
        && admin.describeCluster().healthy();
  }

  Admin admin() {
    return admin;
  }

  ClientConfig config(String user) {
    return anonymous().certificate(cluster.certificateFile(user), cluster.keyFile(user)).build();
  }

  ClientConfig.Builder anonymous() {
    return ClientConfig.builder()
        .servers(cluster.addresses())
        .tls(cluster.caFile())
        .linger(Duration.ofMillis(1))
        .offsetReset(OffsetReset.START);
  }

  /** A channel to one node. An empty user has no certificate. */
  ManagedChannel channel(String user, int node) {
    return channels.computeIfAbsent(
        user + "@" + node,
        _ -> {
          try {
            var tls = TlsChannelCredentials.newBuilder().trustManager(cluster.caFile().toFile());
            if (!user.isEmpty()) {
              tls.keyManager(
                  cluster.certificateFile(user).toFile(), cluster.keyFile(user).toFile());
            }
            return Grpc.newChannelBuilder(cluster.address(node), tls.build()).build();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  SecurityServiceGrpc.SecurityServiceBlockingStub security() {
    return SecurityServiceGrpc.newBlockingStub(channel("admin", 1));
  }

  /**
   * Adds rules such as {@code "READ topic orders"}, {@code "DENY ALL group app-*"} (a prefix) or
   * {@code "ALTER cluster *"}.
   */
  void grant(String user, String... rules) {
    AddAclsRequest.Builder request = AddAclsRequest.newBuilder();
    for (String rule : rules) {
      boolean deny = rule.startsWith("DENY ");
      String[] words = rule.replace("DENY ", "").split(" ", -1);
      boolean prefix = words[2].length() > 1 && words[2].endsWith("*");
      request
          .addRulesBuilder()
          .setPrincipal(user)
          .setOperation(AclOperation.valueOf("ACL_OPERATION_" + words[0]))
          .setResourceType(
              AclResourceType.valueOf("ACL_RESOURCE_TYPE_" + words[1].toUpperCase(Locale.ROOT)))
          .setResourceName(prefix ? words[2].replace("*", "") : words[2])
          .setPattern(prefix ? AclPattern.ACL_PATTERN_PREFIX : AclPattern.ACL_PATTERN_LITERAL)
          .setEffect(deny ? AclEffect.ACL_EFFECT_DENY : AclEffect.ACL_EFFECT_ALLOW);
    }
    if (rules.length > 0) {
      var _ = security().addAcls(request.build());
    }
  }

  void revokeAll(String user) {
    var _ =
        security()
            .removeAcls(
                RemoveAclsRequest.newBuilder()
                    .addFilters(AclFilter.newBuilder().setPrincipal(user))
                    .build());
  }

  /** Creates topics with one partition and one record. */
  void createTopics(String... names) {
    try (Producer producer = Producer.open(config("admin"))) {
      for (String name : names) {
        admin.createTopic(name, 1, TopicSettings.DEFAULTS);
        producer.send(record(name)).join();
      }
    }
  }

  static ProducerRecord record(String topic) {
    return ProducerRecord.of(topic, null, new byte[1]);
  }

  /** Asserts that the call fails with PERMISSION_DENIED, and returns the message. */
  static String denial(ThrowingCallable call) {
    Throwable failure = catchThrowable(call);
    assertThat(failure instanceof CompletionException ? failure.getCause() : failure)
        .isInstanceOfSatisfying(
            FunesException.class,
            e -> assertThat(e.code()).as(e.getMessage()).isEqualTo(ErrorCode.PERMISSION_DENIED));
    return String.valueOf(failure.getMessage());
  }

  @Override
  public void close() {
    admin.close();
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}

package dev.funes.raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.RaftSettings;
import dev.funes.security.pki.CertificateAuthority;
import dev.funes.security.pki.CertifiedKey;
import dev.funes.security.tls.NodeTls;
import dev.funes.security.tls.TlsMode;
import dev.funes.security.tls.TlsSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.GroupListRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mutual TLS on the Raft port and the entry connections of real Raft nodes. */
@Tag("cluster")
final class RaftTlsTest {
  private final Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
  private static final RaftGroupId GROUP = RaftGroupId.METADATA;
  private static final NodeId ONE = new NodeId(1);

  @TempDir Path directory;

  private final CertificateAuthority authority = CertificateAuthority.create(tomorrow);
  private final Map<Integer, TlsMode> modes = new ConcurrentHashMap<>();

  @Test
  void onlyANodeCertificateReachesRatis() throws Exception {
    modes.put(1, TlsMode.REQUIRED);
    try (TestCluster cluster = TestCluster.start(directory, 1, 1, this::secured)) {
      cluster.awaitLeader(GROUP);
      RaftServer.Division division = cluster.division(ONE, GROUP);
      long term = division.getInfo().getCurrentTerm();
      int port = cluster.endpoint(ONE).raftPort();
      List<String> hosts = List.of("127.0.0.1");
      CertifiedKey node = authority.issueNode("test", 2, hosts, tomorrow);
      Map<String, NettyChannelBuilder> strangers =
          Map.of(
              "plaintext", NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext(),
              "no certificate", channel(port, null, "TLSv1.3"),
              "client certificate",
                  channel(port, authority.issueUser("node-2", tomorrow), "TLSv1.3"),
              "another cluster",
                  channel(port, authority.issueNode("other", 2, hosts, tomorrow), "TLSv1.3"),
              "another authority",
                  channel(
                      port,
                      CertificateAuthority.create(tomorrow).issueNode("test", 2, hosts, tomorrow),
                      "TLSv1.3"),
              "expired",
                  channel(
                      port,
                      authority.issueNode("test", 2, hosts, Instant.now().minusSeconds(60)),
                      "TLSv1.3"),
              "TLS 1.2", channel(port, node, "TLSv1.2"));

      strangers.forEach((name, builder) -> {
        ManagedChannel channel = builder.build();
        try {
          // A vote has a deadline of a second, so it may fail in any way. It must not raise the
          // term.
          assertThatThrownBy(() -> vote(channel, division), name)
              .isInstanceOf(StatusRuntimeException.class);
          assertThatThrownBy(() -> groupCount(channel), name)
              .isInstanceOfSatisfying(StatusRuntimeException.class, RaftTlsTest::isNotConnected);
        } finally {
          channel.shutdownNow();
        }
      });

      assertThat(division.getInfo().getCurrentTerm()).isEqualTo(term);
      ManagedChannel trusted = channel(port, node, "TLSv1.3").build();
      try {
        assertThat(groupCount(trusted)).isEqualTo(2);
      } finally {
        trusted.shutdownNow();
      }
    }
  }

  @Test
  @Tag("slow")
  void nodesReplicateSmallAndLargeEntries() throws Exception {
    List.of(1, 2, 3).forEach(node -> modes.put(node, TlsMode.REQUIRED));
    try (TestCluster cluster = TestCluster.start(directory, 3, 1, this::secured)) {
      replicate(cluster, "small");
      replicate(cluster, "large".repeat(200_000));

      assertThat(cluster.fatals()).isEmpty();
    }
  }

  /** With two nodes, every commit needs both, whichever of them leads. */
  @Test
  @Tag("slow")
  void nodesInNeighbouringModesReplicate() throws Exception {
    try (TestCluster cluster = TestCluster.start(directory, 2, 1, this::secured)) {
      for (TlsMode mode : TlsMode.values()) {
        for (NodeId node : cluster.up()) {
          cluster.stopNode(node);
          modes.put(node.value(), mode);
          cluster.startNode(node);
          replicate(cluster, mode + " on " + node);
        }
      }

      assertThat(cluster.fatals()).isEmpty();
    }
  }

  private static void replicate(TestCluster cluster, String command) {
    await() // A restarted node may cause an election.
        .atMost(TestCluster.PATIENCE)
        .untilAsserted(() -> cluster.commit(GROUP, cluster.awaitLeader(GROUP), command));
    await()
        .atMost(TestCluster.PATIENCE)
        .until(() ->
            cluster.up().stream()
                .allMatch(node ->
                    cluster
                        .state(node, GROUP)
                        .applied()
                        .contains(
                            command.substring(
                                0, Math.min(command.length(), ListState.LETTERS_MAX)))));
  }

  private static void isNotConnected(StatusRuntimeException failure) {
    // UNKNOWN if the node closes the connection while gRPC is writing to it.
    assertThat(failure.getStatus().getCode())
        .isIn(Status.Code.UNAVAILABLE, Status.Code.UNKNOWN, Status.Code.INTERNAL);
  }

  private static RequestVoteReplyProto vote(ManagedChannel channel, RaftServer.Division division) {
    RaftRpcRequestProto.Builder header =
        RaftRpcRequestProto.newBuilder()
            .setRequestorId(ByteString.copyFromUtf8("n2"))
            .setReplyId(division.getId().toByteString())
            .setRaftGroupId(
                RaftGroupIdProto.newBuilder()
                    .setId(division.getGroup().getGroupId().toByteString()));
    return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(30, TimeUnit.SECONDS)
        .requestVote(
            RequestVoteRequestProto.newBuilder()
                .setServerRequest(header)
                .setCandidateTerm(1L << 62)
                .build());
  }

  private static int groupCount(ManagedChannel channel) {
    RaftRpcRequestProto.Builder header =
        RaftRpcRequestProto.newBuilder()
            .setRequestorId(ByteString.copyFrom(new byte[16]))
            .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(ByteString.copyFrom(new byte[16])))
            .setReplyId(ByteString.copyFromUtf8("n1"));
    return AdminProtocolServiceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(30, TimeUnit.SECONDS)
        .groupList(GroupListRequestProto.newBuilder().setRpcRequest(header).build())
        .getGroupIdCount();
  }

  private NettyChannelBuilder channel(int port, @Nullable CertifiedKey identity, String protocol)
      throws IOException {
    SslContextBuilder tls =
        GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
            .trustManager(authority.own().certificate())
            .protocols(protocol);
    if (identity != null) {
      tls.keyManager(identity.key(), identity.certificate());
    }
    return NettyChannelBuilder.forAddress("127.0.0.1", port).sslContext(tls.build());
  }

  private RaftSettings secured(RaftSettings settings) {
    Path home = settings.directory().getParent();
    int node = Integer.parseInt(home.getFileName().toString().substring("node-".length()));
    TlsMode mode = modes.get(node);
    if (mode == null) {
      return settings;
    }
    Path ca = home.resolve("ca.pem");
    Path certificate = home.resolve("node.pem");
    Path key = home.resolve("node.key");
    try {
      authority.own().write(ca, home.resolve("ca.key"));
      authority.issueNode("test", node, List.of("127.0.0.1"), tomorrow).write(certificate, key);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return settings.withTls(
        NodeTls.load(new TlsSettings("test", node, ca, null, certificate, key, mode, false)));
  }
}

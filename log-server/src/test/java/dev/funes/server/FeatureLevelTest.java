package dev.funes.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.routing.NodeAddresses;
import dev.funes.broker.routing.Routing;
import dev.funes.client.AccessDecision;
import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.AccessRuleFilter;
import dev.funes.client.Admin;
import dev.funes.client.CleanupPolicy;
import dev.funes.client.CleanupSettings;
import dev.funes.client.ClusterNode;
import dev.funes.client.ClusterUpgrade;
import dev.funes.client.CommittedOffset;
import dev.funes.client.FunesException;
import dev.funes.client.GroupInfo;
import dev.funes.client.NodeDescription;
import dev.funes.client.Policy;
import dev.funes.client.QueueSettings;
import dev.funes.client.QuotaLimits;
import dev.funes.client.Role;
import dev.funes.client.SecurityAdmin;
import dev.funes.client.TopicInfo;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.client.TransactionalProducer;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.proto.v1.AclEffect;
import dev.funes.proto.v1.AclOperation;
import dev.funes.proto.v1.AclPattern;
import dev.funes.proto.v1.AclResourceType;
import dev.funes.proto.v1.AddAclsRequest;
import dev.funes.proto.v1.AlterAccountsRequest;
import dev.funes.proto.v1.AppendOnceRequest;
import dev.funes.proto.v1.CatalogPeerServiceGrpc;
import dev.funes.proto.v1.ChangeCatalogRequest;
import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.CreateTopicRequest;
import dev.funes.proto.v1.DeduplicationPeerServiceGrpc;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.ForgetReplicaRequest;
import dev.funes.proto.v1.ForgetReplicaResponse;
import dev.funes.proto.v1.ListTransactionsRequest;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.Node;
import dev.funes.proto.v1.ProduceRequest;
import dev.funes.proto.v1.ProducerEpoch;
import dev.funes.proto.v1.QueueServiceGrpc;
import dev.funes.proto.v1.RaftGroupServiceGrpc;
import dev.funes.proto.v1.RegisterSchemaRequest;
import dev.funes.proto.v1.SchemaServiceGrpc;
import dev.funes.proto.v1.SecurityServiceGrpc;
import dev.funes.proto.v1.StreamSettings;
import dev.funes.proto.v1.TopicServiceGrpc;
import dev.funes.proto.v1.UpgradeClusterRequest;
import dev.funes.replication.metadata.CatalogCodec;
import dev.funes.server.dev.DevCluster;
import dev.funes.server.dev.DevOptions;
import dev.funes.server.grpc.RawTransactions;
import dev.funes.server.grpc.transport.PeerDialer;
import dev.funes.server.queue.QueueOnLeader;
import dev.funes.testing.FreePorts;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class FeatureLevelTest {
  private static final Duration WAIT_MAX = Duration.ofSeconds(90);

  @TempDir Path data;
  private final List<NodeEndpoint> nodes = new ArrayList<>();

  @Test
  void aNewClusterRaisesItsLevelAndRejectsOldNodes() throws Exception {
    try (DevCluster cluster = start(1, 0);
        Admin admin = admin()) {
      assertThat(admin.describeCluster().featureLevel()).isEqualTo(FeatureLevel.SUPPORTED);
      assertThat(gateError(cluster, 1, FeatureLevel.SUPPORTED)).isNull();
      assertThat(admin.upgradeCluster(false)).isEqualTo(new ClusterUpgrade(19, 19));

      NodeEndpoint old = endpoint(2);
      Server oldNode = startOldNode(old);
      try {
        ClusterNode added = new ClusterNode(2, old.host(), old.clientPort(), old.raftPort());
        String message = "node 2 supports only feature level 0, but the cluster is at level 19";
        assertThatThrownBy(() -> admin.addNode(added)).hasMessageContaining(message);
        assertThatThrownBy(() -> admin.replaceNode(1, added, false)).hasMessageContaining(message);
        assertThat(admin.describeCluster().members()).hasSize(1);
      } finally {
        oldNode.shutdownNow();
      }

      ManagedChannel channel = PeerDialer.PLAINTEXT.channelTo(nodes.getFirst()).build();
      try {
        ForgetReplicaResponse join =
            RaftGroupServiceGrpc.newBlockingStub(channel)
                .forgetReplica(ForgetReplicaRequest.newBuilder().setNodeId(2).build());
        assertThat(join.getForgotten()).isFalse();
        assertThat(join.getWhyNot()).contains("node 2 supports only feature level 0");
        assertThatThrownBy(() -> upgradeTo(channel, 0)).hasMessageContaining("cannot be lowered");
        assertThatThrownBy(() -> upgradeTo(channel, 99)).hasMessageContaining("must be 0 to 19");
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @Test
  void transactionsAreRejectedUntilTheLevelIsRaised() throws Exception {
    try (DevCluster _ = start(1, 1);
        Admin admin = admin()) {
      admin.createTopic("plain", 1, TopicSettings.DEFAULTS);
      ManagedChannel channel = PeerDialer.PLAINTEXT.channelTo(nodes.getFirst()).build();
      try {
        var call =
            ClientCalls.blockingBidiStreamingCall(
                channel, LogServiceGrpc.getProduceMethod(), CallOptions.DEFAULT);
        call.write(ProduceRequest.newBuilder().setTopic("plain").setTransactionalId("app").build());

        assertThat(call.read(WAIT_MAX.toSeconds(), TimeUnit.SECONDS).getError().getMessage())
            .contains("a transaction requires feature level 3");
        RawTransactions transactions = new RawTransactions(channel);
        assertThatThrownBy(() -> transactions.init("app"))
            .hasMessageContaining("a transaction requires feature level 3");
        assertThat(transactions.list(ListTransactionsRequest.newBuilder())).isEmpty();
        assertThatThrownBy(() ->
                transactions.stage(
                    "app", ProducerEpoch.getDefaultInstance(), "group", "missing", 0))
            .as("the level is checked before the request is routed and its topics are looked up")
            .hasMessageContaining("a transaction requires feature level 3");
      } finally {
        channel.shutdownNow();
      }
      assertThatThrownBy(() ->
              TransactionalProducer.open(
                  TestClients.config(nodes.getFirst().clientAddress()), "app"))
          .isInstanceOfSatisfying(
              FunesException.class, e -> assertThat(e.field()).isEqualTo("feature_level"))
          .hasMessageContaining("a transaction requires feature level 3")
          .hasMessageContaining("funes cluster upgrade");
      assertThat(admin.transactions().list()).isEmpty();
    }
  }

  @Test
  void compactionIsRejectedUntilTheLevelIsRaised() throws Exception {
    CleanupSettings compact = CleanupSettings.of(CleanupPolicy.COMPACT);
    TopicSettings hour = TopicSettings.DEFAULTS.withRetentionMillis(3_600_000);
    try (DevCluster _ = start(1, 1);
        Admin admin = admin()) {
      TopicInfo plain = admin.createTopic("plain", 1, TopicSettings.DEFAULTS);

      String message = "compaction requires feature level 3";
      assertThatThrownBy(() -> admin.createTopic("prices", 1, hour, compact))
          .hasMessageContaining(message);
      assertThatThrownBy(() -> admin.alterTopic("plain", hour, compact))
          .hasMessageContaining(message);
      assertThat(admin.listTopics()).containsExactly(plain);

      admin.upgradeCluster(false);
      assertThat(admin.alterTopic("plain", hour, compact).cleanup().policy())
          .isEqualTo(CleanupPolicy.COMPACT);
    }
  }

  @Test
  @Tag("slow")
  void aClusterWithAnOldDirectoryIsRaisedOnlyOnRequestAndWithEveryNode() throws Exception {
    try (DevCluster cluster = start(3, 3);
        Admin admin = admin()) {
      assertThat(admin.describeCluster().featureLevel()).isZero();
      assertThat(gateError(cluster, 1, FeatureLevel.BASE))
          .returns(ErrorCode.INVALID_ARGUMENT, BrokerError::code)
          .extracting(BrokerError::message)
          .asString()
          .contains("testing requires feature level 1", "funes cluster upgrade");
      assertThat(gateError(cluster, 1, FeatureLevel.KAFKA))
          .returns(ErrorCode.RETRY, BrokerError::code);

      cluster.stop(3);
      assertThatThrownBy(() -> admin.upgradeCluster(false))
          .hasMessageContaining("node 3 is unreachable");
      Server oldNode = startOldNode(nodes.getLast());
      try {
        awaitAllNodes(admin);
        assertThatThrownBy(() -> admin.upgradeCluster(false))
            .hasMessageContaining("node 3 supports only level 0");
      } finally {
        oldNode.shutdownNow().awaitTermination();
      }

      cluster.start(3);
      awaitAllNodes(admin);
      assertThat(admin.upgradeCluster(true)).isEqualTo(new ClusterUpgrade(0, 19));
      assertThat(admin.describeCluster().featureLevel()).isZero();
      assertThat(identityFile(1)).content().contains("\"format\" : 3");

      assertThat(admin.upgradeCluster(false).featureLevel()).isEqualTo(19);
      for (int id = 1; id <= 3; id++) {
        Path file = identityFile(id);
        await().atMost(WAIT_MAX).until(() -> Files.readString(file).contains("\"format\" : 4"));
        assertThat(gateError(cluster, id, FeatureLevel.BASE)).isNull();
      }
    }
  }

  @Test
  void topicsGrowAndTakeConfigsOnlyAfterTheUpgrade() throws Exception {
    try (DevCluster _ = start(1, 1);
        Admin admin = admin()) {
      admin.createTopic("orders", 1, TopicSettings.DEFAULTS.withRetentionMillis(1_000));
      admin.alterTopic("orders", TopicSettings.DEFAULTS.withRetentionBytes(5));
      Map<String, String> compact = Map.of("cleanup.policy", "compact");
      assertThatThrownBy(() -> admin.addPartitions("orders", 2))
          .hasMessageContaining("funes cluster upgrade");
      assertThatThrownBy(() -> admin.alterTopicConfigs("orders", compact, List.of()))
          .hasMessageContaining("funes cluster upgrade");

      admin.upgradeCluster(false);

      assertThat(admin.addPartitions("orders", 2).partitionCount()).isEqualTo(2);
      assertThat(admin.alterTopicConfigs("orders", compact, List.of("retention.bytes")).configs())
          .isEqualTo(Map.of("cleanup.policy", "compact", "retention.ms", "1000"));
    }
  }

  @Test
  void groupNamesThatOldNodesRejectWaitForTheUpgrade() throws Exception {
    try (DevCluster _ = start(1, 1);
        Admin admin = admin()) {
      admin.createTopic("orders", 1, TopicSettings.DEFAULTS);
      var offsets = List.of(new CommittedOffset(new TopicPartition("orders", 0), 0, null, "", 0));
      admin.commitOffsets("orders.eu", offsets);
      assertThatThrownBy(() -> admin.commitOffsets("orders:eu", offsets))
          .hasMessageContaining("funes cluster upgrade");

      admin.upgradeCluster(false);
      admin.commitOffsets("orders:eu", offsets);

      assertThat(admin.listGroups())
          .extracting(GroupInfo::name)
          .containsExactly("orders.eu", "orders:eu");
    }
  }

  @Test
  void rulesAndQuotasWaitForLevel2ButNotForSecurity() throws Exception {
    try (DevCluster _ = start(1, 1);
        Admin admin = admin()) {
      ManagedChannel channel = PeerDialer.PLAINTEXT.channelTo(nodes.getFirst()).build();
      try {
        upgradeTo(channel, FeatureLevel.KAFKA);
      } finally {
        channel.shutdownNow();
      }
      SecurityAdmin security = admin.security();
      AccessRule rule = AccessRule.allow("ann", Operation.READ, ResourceType.TOPIC, "orders");
      assertThatThrownBy(() -> security.addRules(List.of(rule)))
          .hasMessageContaining("requires feature level 2, but the cluster is at level 1");
      assertThatThrownBy(() -> security.alterQuota("ann", QuotaLimits.NONE.withConnections(1)))
          .hasMessageContaining("funes cluster upgrade");
      assertThat(security.listRules(AccessRuleFilter.ALL)).isEmpty();

      assertThat(admin.upgradeCluster(false)).isEqualTo(new ClusterUpgrade(1, 19));

      assertThat(security.addRules(List.of(rule))).containsExactly(rule);
      assertThat(security.testAccess("ann", "*", Operation.READ, ResourceType.TOPIC, "orders"))
          .isEqualTo(new AccessDecision(true, rule, false, false));
      assertThat(identityFile(1))
          .content()
          .contains("\"featureLevel\" : " + FeatureLevel.SUPPORTED);
    }
  }

  @Test
  void leasesHaveTheirOwnEntriesBelowLevel8() throws Exception {
    try (DevCluster cluster = start(1, 1);
        Admin admin = admin()) {
      ManagedChannel channel = PeerDialer.PLAINTEXT.channelTo(nodes.getFirst()).build();
      try {
        upgradeTo(channel, FeatureLevel.LEASES_WITH_APPENDS - 1);
      } finally {
        channel.shutdownNow();
      }
      admin.queues().create("jobs", QueueSettings.DEFAULTS);

      assertThat(new QueueOnLeader(cluster.nodes(), "jobs").entriesPerDelivery(10))
          .allMatch(entries -> entries >= 2);
    }
  }

  @Test
  void retrySettingsAndTheirPolicyKeysWaitForLevel13AndStreamsFor14() throws Exception {
    try (DevCluster _ = start(1, 1);
        Admin admin = admin()) {
      ManagedChannel channel = PeerDialer.PLAINTEXT.channelTo(nodes.getFirst()).build();
      try {
        upgradeTo(channel, 12);
      } finally {
        channel.shutdownNow();
      }
      var settings = QueueSettings.DEFAULTS.withUnlimitedNacks(true);
      var policy = Policy.of("p", "", Map.of("expires", "9", "delayed-retry-min", "1"));

      assertThatThrownBy(() -> admin.queues().create("jobs", settings))
          .hasMessageContaining("unlimited_nacks requires feature level 13");
      assertThatThrownBy(() -> admin.policies().set(policy))
          .hasMessageContaining("delayed-retry-min requires feature level 13");
      assertAStreamWaitsForLevel14();
      assertThat(admin.listTopics()).isEmpty();
    }
  }

  @Test
  void deduplicationAndProtectionWaitForTheirLevel() throws Exception {
    try (DevCluster _ = start(1, 1);
        Admin admin = admin()) {
      ManagedChannel channel = PeerDialer.PLAINTEXT.channelTo(nodes.getFirst()).build();
      try {
        upgradeTo(channel, FeatureLevel.DEDUPLICATION - 1);
      } finally {
        channel.shutdownNow();
      }
      admin.queues().create("jobs", QueueSettings.DEFAULTS);
      var settings = QueueSettings.DEFAULTS.withDeduplicateMillis(1_000);
      var policy = Policy.of("p", "", Map.of("deduplicate", "1000"));
      var configs = Map.of("deduplicate.ms", "1000");

      assertThatThrownBy(() -> admin.queues().alter("jobs", settings))
          .hasMessageContaining("deduplication requires feature level 18");
      assertThatThrownBy(() -> admin.alterTopicConfigs("jobs", configs, List.of()))
          .hasMessageContaining("deduplication requires feature level 18");
      assertThatThrownBy(() -> admin.policies().set(policy))
          .hasMessageContaining("deduplicate requires feature level 18");
      assertProtectionWaitsForLevel18(admin);
      assertThatThrownBy(() -> admin.roles().create(new Role("clerks", List.of(), List.of())))
          .hasMessageContaining("changing roles requires feature level 18");
      assertThat(admin.roles().list()).isEmpty();
      var ofKafka = Map.of("remote.copy.lag.ms", "1000");
      assertThatThrownBy(() -> admin.alterTopicConfigs("jobs", ofKafka, List.of()))
          .hasMessageContaining("remote.copy.lag.ms requires feature level 18");
    }
  }

  private static void assertProtectionWaitsForLevel18(Admin admin) {
    var settings = QueueSettings.DEFAULTS.withProtect(true);
    assertThatThrownBy(() -> admin.queues().alter("jobs", settings))
        .hasMessageContaining("protection requires feature level 18");
    assertThatThrownBy(() -> admin.protectTopic("jobs"))
        .hasMessageContaining("protection requires feature level 18");
  }

  private void assertAStreamWaitsForLevel14() {
    var request =
        CreateQueueRequest.newBuilder().setName("log").putAttributes("gateway.name", "log");
    request
        .getSettingsBuilder()
        .setDeliveriesMax(-1)
        .setStream(StreamSettings.getDefaultInstance())
        .getDeadLettersBuilder()
        .setAction(dev.funes.proto.v1.DeadLetterPolicy.Action.DISCARD);
    ManagedChannel channel = PeerDialer.PLAINTEXT.channelTo(nodes.getFirst()).build();
    try {
      upgradeTo(channel, 13);
      assertThatThrownBy(
              () -> QueueServiceGrpc.newBlockingStub(channel).createQueue(request.build()))
          .hasMessageContaining("a stream requires feature level 14");
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void mirrorsWaitForLevel9() throws Exception {
    try (DevCluster _ = start(1, 1);
        Admin admin = admin()) {
      ManagedChannel channel = PeerDialer.PLAINTEXT.channelTo(nodes.getFirst()).build();
      try {
        upgradeTo(channel, 8);
      } finally {
        channel.shutdownNow();
      }
      assertThatThrownBy(() -> admin.mirrors().create("orders", "kafka", "id", List.of(7L)))
          .hasMessageContaining("requires feature level 9, but the cluster is at level 8");
      assertThat(admin.listTopics()).isEmpty();

      admin.upgradeCluster(false);
      admin.mirrors().create("orders", "kafka", "id", List.of(7L));

      assertThat(admin.listTopics()).hasSize(1);
    }
  }

  @Test
  void partitionMovesWaitForLevel12() throws Exception {
    try (DevCluster _ = start(1, 1);
        Admin admin = admin()) {
      ManagedChannel channel = PeerDialer.PLAINTEXT.channelTo(nodes.getFirst()).build();
      try {
        upgradeTo(channel, 11);
      } finally {
        channel.shutdownNow();
      }
      admin.createTopic("orders", 1, TopicSettings.DEFAULTS);
      var moves = admin.partitionMoves();
      var targets = Map.of(new TopicPartition("orders", 0), 1);
      String message =
          "moving partitions requires feature level 12, but the cluster is at level 11";
      assertThatThrownBy(() -> moves.start(targets, 0)).hasMessageContaining(message);
      assertThatThrownBy(() -> moves.balance(false, 0)).hasMessageContaining(message);
      assertThat(moves.list()).isEmpty();
      assertThat(moves.cancelAll()).isEmpty();

      admin.upgradeCluster(false);

      assertThat(moves.balance(false, 0)).isEmpty();
    }
  }

  @Test
  void theCatalogIsEmptyUntilLevel4() throws Exception {
    try (DevCluster cluster = start(1, 1);
        Admin admin = admin()) {
      ManagedChannel channel = PeerDialer.PLAINTEXT.channelTo(nodes.getFirst()).build();
      try {
        upgradeTo(channel, FeatureLevel.TRANSACTIONS);
        var queues = QueueServiceGrpc.newBlockingStub(channel);
        CreateQueueRequest create = CreateQueueRequest.newBuilder().setName("jobs").build();
        ByteBuffer change =
            CatalogCodec.encode(CatalogChange.NONE.put(CatalogKind.TAP.key("t"), 0, new byte[1]));
        ChangeCatalogRequest forwarded =
            ChangeCatalogRequest.newBuilder().setChange(ByteString.copyFrom(change)).build();
        String message = "requires feature level 4, but the cluster is at level 3";

        assertThatThrownBy(() -> queues.createQueue(create)).hasMessageContaining(message);
        assertThatThrownBy(() -> admin.addRaftGroups(4, false))
            .hasMessageContaining("adding raft groups requires feature level 5");
        var schemas = SchemaServiceGrpc.newBlockingStub(channel);
        var topic =
            CreateTopicRequest.newBuilder().setName("t").putConfigs("schema.subject", "s").build();
        var rules = AddAclsRequest.newBuilder();
        rules
            .addRulesBuilder()
            .setPrincipal("ann")
            .setResourceType(AclResourceType.ACL_RESOURCE_TYPE_SUBJECT)
            .setResourceName("s")
            .setPattern(AclPattern.ACL_PATTERN_LITERAL)
            .setOperation(AclOperation.ACL_OPERATION_READ)
            .setEffect(AclEffect.ACL_EFFECT_ALLOW);
        assertThatThrownBy(() -> schemas.registerSchema(RegisterSchemaRequest.getDefaultInstance()))
            .hasMessageContaining(message);
        assertThatThrownBy(() -> TopicServiceGrpc.newBlockingStub(channel).createTopic(topic))
            .hasMessageContaining(message);
        assertThatThrownBy(
                () -> SecurityServiceGrpc.newBlockingStub(channel).addAcls(rules.build()))
            .hasMessageContaining(message);
        assertThatThrownBy(() ->
                SecurityServiceGrpc.newBlockingStub(channel)
                    .alterAccounts(AlterAccountsRequest.getDefaultInstance()))
            .hasMessageContaining("requires feature level " + FeatureLevel.RABBIT_ACCOUNTS);
        assertThatThrownBy(() -> admin.policies().set(Policy.of("p", "", Map.of("expires", "1"))))
            .hasMessageContaining("a policy requires feature level " + FeatureLevel.POLICIES);
        var ofMqtt = AccessRule.allow("ann", Operation.READ, ResourceType.MQTT_TOPIC, "#");
        assertThatThrownBy(() -> admin.security().addRules(List.of(ofMqtt)))
            .hasMessageContaining("MQTT topics requires feature level 7");
        assertThatThrownBy(() -> admin.security().deleteAccessKey("alice", "FUNE0123456789ABCDEF"))
            .hasMessageContaining(message);
        assertThatThrownBy(() ->
                DeduplicationPeerServiceGrpc.newBlockingStub(channel)
                    .appendOnce(AppendOnceRequest.getDefaultInstance()))
            .hasMessageContaining(message);
        assertThatThrownBy(
                () -> CatalogPeerServiceGrpc.newBlockingStub(channel).changeCatalog(forwarded))
            .hasMessageContaining(message);
        assertThat(admin.listTopics()).isEmpty();
        assertThat(cluster.node(1).replica().metadata().catalog().version()).isZero();

        admin.upgradeCluster(false);
        assertThat(queues.createQueue(create).getQueue().getOwnsTopic()).isTrue();
        assertThatThrownBy(() -> admin.security().createAccessKey("alice"))
            .hasMessageContaining("only over TLS");
        assertThat(identityFile(1))
            .content()
            .contains("\"featureLevel\" : " + FeatureLevel.SUPPORTED);
      } finally {
        channel.shutdownNow();
      }
    }
  }

  /** Starts a cluster in which the directory of one node, if any, was created by an old build. */
  private DevCluster start(int count, int oldNode) throws IOException {
    for (int id = 1; id <= count; id++) {
      nodes.add(endpoint(id));
    }
    if (oldNode > 0) {
      List<Integer> ids = nodes.stream().map(node -> node.id().value()).toList();
      Path directory = Files.createDirectories(data.resolve("node-" + oldNode));
      int raftGroups = Placement.of("test", nodes).dataRaftGroupCount();
      String dataId = UUID.randomUUID().toString();
      new NodeIdentity("test", oldNode, ids, count, raftGroups, dataId, false, false, 0, 0)
          .write(directory);
    }
    DevCluster cluster =
        DevCluster.start(
            Placement.of("test", nodes),
            data,
            new DevOptions()
                .fatal((why, cause) -> {
                  throw new AssertionError(why, cause);
                }));
    assertThat(cluster.awaitReady(WAIT_MAX.toMillis())).isTrue();
    // A cluster rejects an upgrade until it has stored its placement, and upgradeTo does not retry.
    await()
        .atMost(WAIT_MAX)
        .until(() ->
            cluster.nodes().stream().allMatch(node -> node.replica().view().members().founded()));
    return cluster;
  }

  private Admin admin() {
    return Admin.open(TestClients.config(nodes.getFirst().clientAddress()));
  }

  private Path identityFile(int id) {
    return data.resolve("node-" + id).resolve("node.json");
  }

  private static NodeEndpoint endpoint(int id) throws IOException {
    List<Integer> ports = FreePorts.pick(2);
    return new NodeEndpoint(new NodeId(id), "127.0.0.1", ports.get(0), ports.get(1));
  }

  private static void awaitAllNodes(Admin admin) {
    await()
        .atMost(WAIT_MAX)
        .until(() -> admin.describeCluster().nodes().stream().allMatch(NodeDescription::reachable));
  }

  private static void upgradeTo(ManagedChannel channel, int level) {
    var _ =
        ClusterServiceGrpc.newBlockingStub(channel)
            .upgradeCluster(UpgradeClusterRequest.newBuilder().setFeatureLevel(level).build());
  }

  /** Returns how a node rejects an operation of the level KAFKA, or null if it does not. */
  private static @Nullable BrokerError gateError(DevCluster cluster, int id, int initialLevel) {
    FunesNode node = Objects.requireNonNull(cluster.node(id));
    return await()
        .atMost(WAIT_MAX)
        .until(
            () ->
                Routing.of(node.replica(), Runnable::run, initialLevel)
                    .features()
                    .require(FeatureLevel.KAFKA, "testing")
                    .handle((_, failure) -> Optional.ofNullable(failure).map(BrokerErrors::from))
                    .join(),
            error -> error.isEmpty() || error.get().code() != ErrorCode.UNAVAILABLE)
        .orElse(null);
  }

  /** Describes itself as builds without feature levels do. */
  private static Server startOldNode(NodeEndpoint node) throws IOException {
    Node self = Node.newBuilder().setAddress(NodeAddresses.of(node)).setReachable(true).build();
    return NettyServerBuilder.forAddress(new InetSocketAddress(node.host(), node.clientPort()))
        .addService(
            new ClusterServiceGrpc.ClusterServiceImplBase() {
              @Override
              public void describeCluster(
                  DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> out) {
                out.onNext(DescribeClusterResponse.newBuilder().addNodes(self).build());
                out.onCompleted();
              }
            })
        .build()
        .start();
  }
}

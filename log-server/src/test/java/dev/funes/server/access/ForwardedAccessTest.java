package dev.funes.server.access;

import static dev.funes.server.access.SecureClients.WAIT_MAX;
import static dev.funes.server.access.SecureClients.denial;
import static dev.funes.server.access.SecureClients.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.ECKey;
import dev.funes.client.AccessRule;
import dev.funes.client.Admin;
import dev.funes.client.Consumer;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.Role;
import dev.funes.client.RoleMember;
import dev.funes.client.Schema;
import dev.funes.client.SchemaType;
import dev.funes.client.Subscription;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.Placement;
import dev.funes.proto.v1.AlterUserRequest;
import dev.funes.proto.v1.DeleteUserRequest;
import dev.funes.proto.v1.GroupServiceGrpc;
import dev.funes.proto.v1.ListTransactionsRequest;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.OffsetServiceGrpc;
import dev.funes.proto.v1.ProducerEpoch;
import dev.funes.security.Principal;
import dev.funes.server.grpc.RawTransactions;
import dev.funes.server.grpc.TestTokens;
import dev.funes.server.testing.FunesCluster;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Authorization and revocation through every node. Each partition and group has one replica, so one
 * of the nodes must forward or relay.
 */
@Tag("slow")
final class ForwardedAccessTest {
  private static final ECKey KEY = TestTokens.newKey("k");

  /** The longest name, which precedes each group. */
  private static final String ISSUER = "i".repeat(31);

  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(2)
          .withReplicationFactor(1)
          .withIssuer(ISSUER, TestTokens.accepting(KEY), "groups");

  private static final List<Integer> NODES = List.of(1, 2);
  private static final String PASSWORD = "first-password";
  private static final String FETCH = "partitions {topic: 'orders'} follow: true";
  private static final String PRODUCE = "topic: 'written' records {records {}}";

  private static SecureClients clients;

  @BeforeAll
  static void createTopics() {
    clients = new SecureClients(CLUSTER);
    clients.createTopics("orders", "written", "secret");
  }

  @AfterAll
  static void close() {
    clients.close();
  }

  @Test
  void forwardingNeitherNeedsNorGivesMorePermissions() {
    clients.grant("app", "ALL topic app-*", "ALL group app-*");
    for (int node : NODES) {
      String name = "app-" + node;
      try (Admin app =
          Admin.open(clients.config("app").toBuilder().servers(CLUSTER.address(node)).build())) {
        app.createTopic(name, 4, TopicSettings.DEFAULTS);
        // A description lacks the offsets of a leader that responds late.
        await()
            .atMost(WAIT_MAX)
            .untilAsserted(() ->
                assertThat(app.describeTopic(name).partitions())
                    .allMatch(each -> each.endOffset() != null));
      }
      Channel channel = clients.channel("app", node);
      String commit = "group: 'app-group' offsets {topic: '%s'}";
      assertThat(
              new RawStream(
                      channel, OffsetServiceGrpc.getCommitOffsetsMethod(), commit.formatted(name))
                  .end())
          .startsWith("OK");
      assertThat(
              new RawStream(
                      channel,
                      OffsetServiceGrpc.getResetOffsetsMethod(),
                      "group: 'app-group' end: true")
                  .next())
          .contains(name);
      assertThat(
              Stream.of(
                      new RawStream(
                          channel,
                          OffsetServiceGrpc.getCommitOffsetsMethod(),
                          commit.formatted("secret")),
                      new RawStream(channel, LogServiceGrpc.getProduceMethod(), PRODUCE),
                      new RawStream(channel, LogServiceGrpc.getFetchMethod(), FETCH),
                      member(channel, "app-group"),
                      member(channel, "other-group"))
                  .map(RawStream::next))
          .allMatch(response -> response.contains("PERMISSION_DENIED"));
    }
  }

  @Test
  void aRoleChangesThroughEveryNodeAndIsInForceOnAll() {
    AccessRule reads =
        AccessRule.allow("*", AccessRule.Operation.READ, AccessRule.ResourceType.TOPIC, "orders");
    for (int node : NODES) {
      String name = "member-" + node;
      List<RoleMember> members = List.of(RoleMember.user(name));
      try (Admin admin =
          Admin.open(clients.config("admin").toBuilder().servers(CLUSTER.address(node)).build())) {
        admin.roles().create(new Role(name, List.of(reads), members));
        List<RawStream> fetches =
            NODES.stream()
                .map(each ->
                    new RawStream(
                        clients.channel(name, each), LogServiceGrpc.getFetchMethod(), FETCH))
                .toList();
        assertThat(fetches).allSatisfy(each -> assertThat(each.next()).contains("batches"));

        admin.roles().delete(name);

        assertThat(fetches)
            .allSatisfy(each -> assertThat(each.end()).contains("PERMISSION_DENIED"));
      }
    }
  }

  @Test
  void theCoordinatorGetsAllGroupsOfALargeToken() throws JOSEException {
    List<String> groups =
        IntStream.range(0, Principal.GROUPS_MAX).mapToObj("%030d"::formatted).toList();
    giveRead(groups.getFirst(), AccessRule.ResourceType.TOPIC, "orders");
    giveRead(groups.getLast(), AccessRule.ResourceType.GROUP, "crowd");

    for (int node : NODES) {
      assertThat(member(withGroups(groups, node), "crowd").next()).contains("joined");
      assertThat(member(withGroups(groups.subList(1, groups.size()), node), "crowd").next())
          .contains("PERMISSION_DENIED");
    }
  }

  @Test
  void aForwardedFilterDecodesOnlyWithTheSubjectsOfItsClient() {
    clients.createTopics("framed");
    int id =
        clients
            .admin()
            .schemas()
            .register("numbers", Schema.of(SchemaType.AVRO, "\"int\""))
            .version()
            .id();
    try (Producer producer = Producer.open(clients.config("admin"))) {
      producer
          .send(ProducerRecord.of("framed", null, new byte[] {0, 0, 0, 0, (byte) id, 2}))
          .join();
    }
    clients.grant("informed", "READ topic framed", "DESCRIBE subject numbers");
    clients.grant("uninformed", "READ topic framed");
    String fetch =
        "partitions {topic: 'framed' offset: 1} format: FETCH_FORMAT_RECORDS filter: 'json == 1'";

    for (int node : NODES) {
      for (String user : List.of("informed", "uninformed")) {
        String response =
            new RawStream(clients.channel(user, node), LogServiceGrpc.getFetchMethod(), fetch)
                .next();
        assertThat(response).contains("next_offset: 2");
        assertThat(response.contains("value:"))
            .as("%s through node %d", user, node)
            .isEqualTo(user.equals("informed"));
      }
    }
  }

  @Test
  void aTransactionSpansNodes() {
    clients.grant("writer", "WRITE transactional_id writer", "ALL topic spanned");
    clients.admin().createTopic("spanned", 2, TopicSettings.DEFAULTS);
    for (int node : NODES) {
      RawTransactions calls = new RawTransactions(clients.channel("writer", node));
      ProducerEpoch producer = calls.init("writer");
      calls.write("writer", producer, "spanned", 0, "through " + node);
      calls.write("writer", producer, "spanned", 1, "through " + node);
      calls.end("writer", producer, true);

      await()
          .atMost(WAIT_MAX)
          .until(() ->
              Stream.of(0, 1)
                  .allMatch(
                      partition -> calls.read("spanned", partition).contains("through " + node)));
      assertThat(calls.list(ListTransactionsRequest.newBuilder())).containsExactly("writer");
      assertThatThrownBy(() -> calls.init("another")).hasMessageStartingWith("PERMISSION_DENIED");
    }
  }

  /** One test for all kinds of revocation, so that they wait together. */
  @Test
  void aRevocationEndsStreamsAndMemberships() {
    Map<String, List<RawStream>> streams = new HashMap<>();
    for (String user : List.of("removed", "denied", "deleted", "changed", "untouched")) {
      setPassword(user, PASSWORD);
      clients.grant(user, "READ topic orders", "WRITE topic written", "READ group " + user);
      streams.put(user, NODES.stream().flatMap(node -> openStreams(user, node)).toList());
      assertThat(clients.admin().describeGroup(user).members()).hasSameSizeAs(NODES);
    }

    clients.revokeAll("removed");
    clients.grant("denied", "DENY ALL topic *");
    var _ =
        clients.security().deleteUser(DeleteUserRequest.newBuilder().setName("deleted").build());
    setPassword("changed", "second-password");

    Map.of(
            "removed",
            "PERMISSION_DENIED",
            "denied",
            "PERMISSION_DENIED",
            "deleted",
            "UNAUTHENTICATED",
            "changed",
            "UNAUTHENTICATED")
        .forEach((user, code) -> {
          assertThat(streams.get(user))
              .as(user)
              .allSatisfy(each -> assertThat(each.end()).startsWith(code));
          await()
              .atMost(WAIT_MAX)
              .until(() -> clients.admin().describeGroup(user).members().isEmpty());
        });
    assertThat(streams.get("untouched")).allMatch(RawStream::isOpen);
    assertThat(clients.admin().describeGroup("untouched").members()).hasSameSizeAs(NODES);
  }

  @Test
  void theJavaClientReportsARevocation() {
    clients.grant("java", "READ topic orders", "WRITE topic written", "READ group java");
    try (Consumer consumer = Consumer.open(clients.config("java"), "java");
        Producer producer = Producer.open(clients.config("java"))) {
      consumer.subscribe(Subscription.to("orders"));
      assertThat(consumer.poll(WAIT_MAX)).hasSize(1);
      consumer.commit();
      producer.send(record("written")).join();

      clients.revokeAll("java");

      denial(() -> consumer.poll(WAIT_MAX));
      denial(() -> producer.send(record("written")).join());
    }
  }

  private static void giveRead(String tokenGroup, AccessRule.ResourceType type, String name) {
    AccessRule rule = AccessRule.allow("*", AccessRule.Operation.READ, type, name);
    RoleMember member = RoleMember.tokenGroup(ISSUER + ":" + tokenGroup);
    clients.admin().roles().create(new Role("reads-" + name, List.of(rule), List.of(member)));
  }

  private static Channel withGroups(List<String> groups, int node) throws JOSEException {
    String token = TestTokens.sign(KEY, TestTokens.validClaims().claim("groups", groups));
    return authorized("Bearer " + token, node);
  }

  private static Channel authorized(String authorization, int node) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), authorization);
    return ClientInterceptors.intercept(
        clients.channel("", node), MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static Stream<RawStream> openStreams(String user, int node) {
    byte[] credentials = (user + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8);
    Channel channel = authorized("Basic " + Base64.getEncoder().encodeToString(credentials), node);
    RawStream fetch = new RawStream(channel, LogServiceGrpc.getFetchMethod(), FETCH);
    RawStream produce = new RawStream(channel, LogServiceGrpc.getProduceMethod(), PRODUCE);
    RawStream member = member(channel, user);
    assertThat(fetch.next()).contains("batches");
    assertThat(produce.next()).contains("appended");
    assertThat(member.next()).contains("joined");
    return Stream.of(fetch, produce, member);
  }

  /** Joins with the longest session timeout, so that only a revocation removes the member. */
  private static RawStream member(Channel channel, String group) {
    Placement placement = CLUSTER.node(1).replica().placement();
    int coordinator = placement.preferredLeader(placement.raftGroupOfConsumerGroup(group)).value();
    return new RawStream(
        channel,
        GroupServiceGrpc.getMemberMethod(),
        "join {group: '%s' topics: 'orders' session_timeout_millis: 1800000 forward_to_node_id: %d}"
            .formatted(group, coordinator));
  }

  private static void setPassword(String user, String password) {
    var _ =
        clients
            .security()
            .alterUser(AlterUserRequest.newBuilder().setName(user).setPassword(password).build());
  }
}

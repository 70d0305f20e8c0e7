package dev.funes.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.AllocateProducerIdRequest;
import dev.funes.proto.v1.DescribeTransactionResponse;
import dev.funes.proto.v1.ListTransactionsRequest;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.ProducerEpoch;
import dev.funes.server.grpc.RawTransactions;
import dev.funes.server.testing.FunesCluster;
import dev.funes.transaction.ProducerPair;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The access rules of transactions, beyond the permission that each RPC declares. */
@Tag("cluster")
final class TransactionAccessTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withSecurity();

  private static SecureClients clients;

  @BeforeAll
  static void grantPermissions() {
    clients = new SecureClients(CLUSTER);
    clients.createTopics("orders", "secret");
    clients.grant("alice", "WRITE transactional_id alice-*", "ALL topic *", "READ group *");
    clients.grant("bob", "WRITE transactional_id bob", "WRITE topic orders");
  }

  @AfterAll
  static void close() {
    clients.close();
  }

  @Test
  void aProducerIdIsUselessWithoutWriteOnItsTransactionalId() {
    ProducerEpoch producer = as("alice").init("alice-1");
    as("alice").write("alice-1", producer, "orders", 0, "open");
    as("bob").init("bob");
    // Bob's own producer ids get the same high bits as those of the first Raft group.
    var _ =
        LogServiceGrpc.newBlockingStub(clients.channel("bob", 1))
            .allocateProducerId(AllocateProducerIdRequest.getDefaultInstance());
    ProducerEpoch ofFirstRaftGroup =
        producer.toBuilder()
            .setProducerId(ProducerPair.first(new RaftGroupId(1), 0).producerId())
            .build();

    assertRejected(
        () -> as("bob").write("alice-1", producer, "orders", 0, "x"),
        "PERMISSION_DENIED transactional_id");
    assertRejected(
        () -> as("bob").write("bob", producer, "orders", 0, "x"), "UNKNOWN_TRANSACTIONAL_ID");
    assertRejected(
        () -> as("bob").write("", ofFirstRaftGroup, "orders", 0, "x"),
        "PERMISSION_DENIED producer_id");
    assertRejected(() -> as("bob").end("bob", producer, false), "UNKNOWN_TRANSACTIONAL_ID");

    as("alice").end("alice-1", producer, true);
    await()
        .atMost(SecureClients.WAIT_MAX)
        .untilAsserted(
            () -> assertThat(as("alice").read("orders", 0)).contains("open").doesNotContain("x"));
  }

  @Test
  void aSecondPrincipalWithWriteTakesTheIdOver() {
    clients.grant("heir", "WRITE transactional_id alice-2", "WRITE topic secret");
    ProducerEpoch old = as("alice").init("alice-2");

    ProducerEpoch current = as("heir").init("alice-2");

    as("heir").write("alice-2", current, "secret", 0, "inherited");
    as("heir").end("alice-2", current, true);
    assertRejected(() -> as("alice").end("alice-2", old, true), "PRODUCER_FENCED");
  }

  @Test
  void descriptionsAndListsHideWhatThePrincipalMayNotDescribe() {
    clients.grant(
        "viewer",
        "DESCRIBE transactional_id alice-3b",
        "DESCRIBE topic orders",
        "DESCRIBE group public");
    as("alice").init("alice-3a");
    as("alice").init("alice-3c");
    ProducerEpoch producer = as("alice").init("alice-3b");
    for (String topic : List.of("orders", "secret")) {
      as("alice").write("alice-3b", producer, topic, 0, "described");
    }
    for (String group : List.of("public", "private")) {
      as("alice").stage("alice-3b", producer, group, "secret", 1);
    }

    DescribeTransactionResponse seen = as("viewer").describe("alice-3b");

    assertThat(seen.toString()).contains("orders", "public").doesNotContain("secret", "private");
    assertThat(as("viewer").list(ListTransactionsRequest.newBuilder().setLimit(1)))
        .containsExactly("alice-3b");
    assertThat(
            as("alice")
                .list(ListTransactionsRequest.newBuilder().setIdPrefix("alice-3").setLimit(2)))
        .containsExactly("alice-3a", "alice-3b", "...");
    as("alice").end("alice-3b", producer, false);
  }

  @Test
  void anOperatorsAbortIsAudited() {
    clients.grant("operator", "ALTER cluster *");
    as("alice").write("alice-4", as("alice").init("alice-4"), "secret", 0, "stuck");

    as("operator").abort("alice-4", 1);

    Path log = CLUSTER.node(1).replica().dataDirectory().resolve("audit/audit.log");
    await()
        .atMost(SecureClients.WAIT_MAX)
        .untilAsserted(() ->
            assertThat(Files.readAllLines(log))
                .anySatisfy(line ->
                    assertThat(line)
                        .contains(
                            "\"operator\"",
                            "AbortTransaction",
                            "transactional_id:alice-4",
                            "\"ok\"")));
  }

  private static RawTransactions as(String user) {
    return new RawTransactions(clients.channel(user, 1));
  }

  private static void assertRejected(ThrowingCallable call, String codeAndField) {
    assertThatThrownBy(call).hasMessageStartingWith(codeAndField);
  }
}

package dev.funes.http.admin;

import static dev.funes.http.admin.Api.eventually;
import static dev.funes.http.admin.Api.row;
import static dev.funes.http.admin.Api.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.broker.Broker;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.RequestContext;
import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.Admin;
import dev.funes.client.ProducerRecord;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionAbortedException;
import dev.funes.client.TransactionalProducer;
import dev.funes.http.TestHttp;
import dev.funes.http.transport.NodeProbe;
import dev.funes.proto.v1.StageOffsetsRequest;
import dev.funes.proto.v1.StoredOffset;
import dev.funes.security.Principal;
import dev.funes.server.testing.FunesCluster;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The transaction "secret-job" stays open. It has written to orders and staged an offset of the
 * group billing. Alice may describe the topic and the group, and the watcher only the id.
 */
@Tag("slow")
class TransactionRoutesTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http").withSecurity();

  private static Api admin;
  private static TransactionalProducer job;

  @BeforeAll
  static void openTransaction() {
    admin = as("admin");
    admin.topic("orders", 2);
    admin.topic("other", 0);
    admin.commit("billing", "orders", 0);
    admin.commit("shipping", "orders", 2);
    try (Admin client = TestHttp.admin(CLUSTER)) {
      client
          .security()
          .addRules(
              List.of(
                  AccessRule.allow("alice", Operation.DESCRIBE, ResourceType.TOPIC, "orders"),
                  AccessRule.allow("alice", Operation.DESCRIBE, ResourceType.GROUP, "billing"),
                  AccessRule.allow(
                      "watcher", Operation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, "secret-job")));
    }
    producer("a-idle").close();
    job = producer("secret-job");
    write(job, "orders");
    stageOffset();
  }

  /** The Java client sends offsets only in its commit, so this calls the broker. */
  private static void stageOffset() {
    JsonNode transaction = admin.get("/transactions/secret-job").get("transaction");
    StageOffsetsRequest request =
        StageOffsetsRequest.newBuilder()
            .setTransactionalId("secret-job")
            .setProducerId(transaction.get("producerId").asLong())
            .setProducerEpoch(transaction.get("producerEpoch").asInt())
            .setGroup("billing")
            .addOffsets(StoredOffset.newBuilder().setTopic("orders").setOffset(2))
            .build();
    Broker broker = NodeProbe.of(CLUSTER).broker();
    try (BrokerConnection connection = broker.connect("http", "")) {
      RequestContext context = RequestContext.ofClient(Principal.ANONYMOUS, connection);
      eventually()
          .ignoreExceptions()
          .untilAsserted(() -> broker.offsets().stage(context, request).join());
    }
  }

  @AfterAll
  static void close() {
    job.close();
  }

  @Test
  void openTransactionsAreListedFirstAndDescribedWithTheirParticipants() {
    assertThat(list("limit=2")).containsExactly("secret-job open", "a-idle empty");
    assertThat(list("state=empty")).containsExactly("a-idle empty");
    assertThat(list("prefix=secret")).containsExactly("secret-job open");

    JsonNode described = admin.get("/transactions/secret-job");
    assertThat(row(described, "topics", "groups"))
        .isEqualTo("[{topic:orders,partitions:[0]}] [billing]");
    assertThat(row(described.get("transaction"), "number", "timeoutMillis", "abortReason"))
        .isEqualTo("1 900000 null");
  }

  @Test
  void anAbortEndsOnlyTheNamedTransactionAndCanBeRepeated() {
    String abort = "/transactions/b%2F%C3%A4%20%3F/abort?number=";
    try (TransactionalProducer producer = producer("b/ä ?")) {
      Transaction transaction = write(producer, "other");
      assertThat(admin.problem("POST", abort + 2, "")).startsWith("409 INVALID_TRANSACTION_STATE");

      assertThat(row(admin.post(abort + 1, ""), "abortReason")).isEqualTo("operator");
      assertThat(row(admin.post(abort + 1, ""), "abortReason")).isEqualTo("operator");
      assertThatThrownBy(transaction::commit).isInstanceOf(TransactionAbortedException.class);
    }
    eventually().until(() -> list("prefix=b/"), listed -> !listed.getFirst().endsWith("ing"));
  }

  @Test
  void badRequestsNameTheirField() {
    admin.assertProblems(
        """
        GET /transactions?state=unspecified | 400 INVALID_ARGUMENT state
        GET /transactions?prefix=%01 | 400 INVALID_ARGUMENT prefix
        GET /transactions?search=a | 400 INVALID_ARGUMENT search
        GET /transactions/%01 | 400 INVALID_ARGUMENT id
        GET /transactions/absent | 404 UNKNOWN_TRANSACTIONAL_ID id
        POST /transactions/secret-job/abort?number=0 | 400 INVALID_ARGUMENT number
        POST /transactions/secret-job/abort {'dryRun':true} | 400 INVALID_ARGUMENT body
        """);
  }

  @Test
  void explanationsNameTheTransaction() {
    for (String subject : List.of("/topics/orders", "/groups/shipping")) {
      assertThat(finding(admin, subject, "open-transaction").toString())
          .contains("partition orders/0", "funes transaction abort secret-job --number 1");
    }
    eventually()
        .untilAsserted(() ->
            assertThat(finding(admin, "/groups/billing", "staged-offsets").toString())
                .contains("secret-job", "partition orders/0"));
  }

  @Test
  void accessRulesHideIdsAndParticipants() {
    Api alice = as("alice");
    assertThat(row(alice.get("/transactions"), "total")).isEqualTo("0");
    assertThat(alice.problem("GET", "/transactions/secret-job", "")).startsWith("403");
    for (String subject : List.of("/topics/orders", "/groups/billing")) {
      assertThat(finding(alice, subject, "open-transaction").toString()).doesNotContain("open for");
      assertThat(alice.get(subject + "/explanation").toString()).doesNotContain("secret");
    }

    Api watcher = as("watcher");
    assertThat(row(watcher.get("/transactions"), "total")).isEqualTo("1");
    assertThat(row(watcher.get("/transactions/secret-job"), "topics", "groups")).isEqualTo("[] []");
    assertThat(watcher.problem("POST", "/transactions/secret-job/abort", "")).startsWith("403");
  }

  /** Waits until the finding exists and the coordinator has responded. */
  private static JsonNode finding(Api api, String subject, String code) {
    return eventually()
        .until(
            () ->
                api.get(subject + "/explanation")
                    .get("findings")
                    .valueStream()
                    .filter(each -> row(each, "code").equals(code))
                    .filter(each -> !row(each, "text").contains("did not respond"))
                    .toList(),
            found -> !found.isEmpty())
        .getFirst();
  }

  private static List<String> list(String query) {
    return rows(
        admin.get("/transactions?" + query).get("transactions"), "transactionalId", "state");
  }

  private static TransactionalProducer producer(String id) {
    return TransactionalProducer.open(
        TestHttp.adminConfig(CLUSTER), id, TransactionalProducer.TIMEOUT_MAX);
  }

  private static Transaction write(TransactionalProducer producer, String topic) {
    Transaction transaction = producer.begin();
    transaction.send(ProducerRecord.of(topic, null, new byte[1])).join();
    return transaction;
  }

  private static Api as(String user) {
    return new Api(TestHttp.as(CLUSTER, 1, user));
  }
}

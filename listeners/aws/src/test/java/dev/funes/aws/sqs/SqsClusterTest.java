package dev.funes.aws.sqs;

import static dev.funes.aws.sqs.Sqs.arn;
import static dev.funes.aws.sqs.Sqs.bodies;
import static dev.funes.aws.sqs.Sqs.error;
import static dev.funes.aws.sqs.Sqs.eventually;
import static dev.funes.aws.sqs.Sqs.redriveTo;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.aws.api.Arns;
import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.CreatedAccessKey;
import dev.funes.client.QuotaLimits;
import dev.funes.server.testing.FunesCluster;
import java.nio.file.Files;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.sqs.model.Message;

/** Three nodes with TLS and access rules. The last test kills one. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SqsClusterTest {
  @RegisterExtension
  static final FunesCluster cluster = FunesCluster.ofNodes(3).withSecurity().withListener("aws");

  private static final List<Sqs> clients = new ArrayList<>();
  private static Admin admin;
  private static CreatedAccessKey owner;

  @BeforeAll
  static void createOwner() {
    admin =
        Admin.open(
            ClientConfig.builder()
                .servers(cluster.addresses())
                .tls(cluster.caFile())
                .certificate(cluster.certificateFile("admin"), cluster.keyFile("admin"))
                .requestTimeout(Sqs.PATIENCE)
                .build());
    owner = user("olga");
    admin
        .security()
        .addRules(
            List.of(
                AccessRule.allow("olga", Operation.ALL, ResourceType.TOPIC, "*"),
                AccessRule.allow("olga", Operation.ALL, ResourceType.GROUP, "*")));
  }

  @AfterAll
  static void close() {
    clients.forEach(Sqs::close);
    admin.close();
  }

  @Test
  @Order(1)
  void accessRulesApplyToEachActionAndRevealNoOtherQueue() throws Exception {
    Sqs olga = open(owner, 1);
    Sqs carl = open(user("carl"), 1);
    String dead = olga.named("failed");
    String url = olga.named("jobs", "RedrivePolicy", redriveTo(dead, 5));
    assertThat(url).startsWith("https://");
    for (Consumer<String> action :
        List.<Consumer<String>>of(
            queue -> carl.send(queue, "a"),
            carl::attributes,
            queue -> carl.client().getQueueUrl(r -> r.queueName(queue)))) {
      String denial = error(() -> action.accept("jobs"));
      assertThat(denial).contains("AccessDenied");
      assertThat(error(() -> action.accept("none"))).isEqualTo(denial.replace("jobs", "none"));
    }
    assertThat(error(() -> carl.named("own"))).contains("AccessDenied");

    allow(Operation.WRITE, ResourceType.TOPIC, "jobs");
    carl.send(carl.client().getQueueUrl(r -> r.queueName("jobs")).queueUrl(), "a");
    assertThat(error(() -> carl.poll(url, 1))).contains("AccessDenied");
    assertThat(error(() -> carl.client().purgeQueue(r -> r.queueUrl(url))))
        .contains("AccessDenied");

    allow(Operation.READ, ResourceType.TOPIC, "failed");
    allow(Operation.READ, ResourceType.GROUP, "failed");
    assertThat(carl.poll(dead, 1)).isEmpty();
    assertThat(carl.client().listQueues().queueUrls()).containsExactly(dead);
    assertThat(carl.client().listDeadLetterSourceQueues(r -> r.queueUrl(dead)).queueUrls())
        .isEmpty();
    assertThat(error(() -> carl.client().deleteQueue(r -> r.queueUrl(dead))))
        .contains("AccessDenied");
    assertThat(
            error(
                () ->
                    carl.client()
                        .startMessageMoveTask(
                            r -> r.sourceArn(arn(dead)).destinationArn(arn("none")))))
        .contains("AccessDenied");
  }

  @Test
  @Order(2)
  void aProduceQuotaDelaysSendsButNotReceives() throws Exception {
    Sqs olga = open(owner, 1);
    String url = olga.queue();
    admin.security().alterQuota("olga", QuotaLimits.NONE.withProduceBytesPerSecond(1024));
    olga.send(url, "x".repeat(500_000));
    CompletableFuture<Void> delayed =
        CompletableFuture.runAsync(() -> olga.send(url, "later"), Thread::startVirtualThread);
    olga.delete(url, olga.receive(url));
    assertThat(olga.poll(url, 1)).isEmpty();

    admin.security().alterQuota("olga", QuotaLimits.NONE.withProduceBytesPerSecond(1 << 30));
    delayed.join();
    assertThat(olga.receive(url).body()).isEqualTo("later");
  }

  @Test
  @Order(3)
  void receiptsDeduplicationAndMoveTasksSurviveTheLeader() throws Exception {
    Sqs first = open(owner, 1);
    String dead = first.queue("FifoQueue", "true");
    String url = first.queue("FifoQueue", "true", "RedrivePolicy", redriveTo(dead, 5));
    String name = Arns.queueOfUrl(dead);
    int leader =
        eventually()
            .until(
                () -> admin.queues().describe(name).partitions().getFirst().leaderNodeId(),
                id -> id > 0);
    Sqs doomed = open(owner, leader);
    Sqs survivor = open(owner, leader % 3 + 1);
    doomed.sendInGroups(dead, "h1", "a1", "a2");
    Message held = doomed.receive(dead);

    // The task cannot end while a message is in flight.
    doomed.client().startMessageMoveTask(r -> r.sourceArn(arn(dead)).destinationArn(arn(url)));
    eventually()
        .until(() -> doomed.task(dead), task -> task.approximateNumberOfMessagesMoved() == 2);
    cluster.kill(leader);

    eventually().ignoreExceptions().untilAsserted(() -> survivor.sendInGroups(dead, "h1", "a2"));
    eventually()
        .ignoreExceptions()
        .until(
            () -> {
              if (survivor.task(dead).status().equals("COMPLETED")) {
                return true;
              }
              survivor.hide(dead, held, 0);
              return false;
            });
    assertThat(bodies(survivor.receive(url, 3))).containsExactly("a1", "a2", "h1");
    assertThat(survivor.counts(dead)).containsExactly(0, 0, 0);
  }

  private static CreatedAccessKey user(String name) {
    admin.security().createUser(name, "a long enough password");
    return admin.security().createAccessKey(name);
  }

  private static void allow(Operation operation, ResourceType type, String name) {
    admin.security().addRules(List.of(AccessRule.allow("carl", operation, type, name)));
  }

  private static Sqs open(CreatedAccessKey key, int node) throws Exception {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    try (var pem = Files.newInputStream(cluster.caFile())) {
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    clients.add(
        Sqs.open(
            "https://" + cluster.address("aws", node),
            key.key().id(),
            key.secret(),
            UrlConnectionHttpClient.builder().tlsTrustManagersProvider(trust::getTrustManagers)));
    return clients.getLast();
  }
}

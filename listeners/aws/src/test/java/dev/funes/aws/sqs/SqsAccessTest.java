package dev.funes.aws.sqs;

import static dev.funes.aws.sqs.Sqs.arn;
import static dev.funes.aws.sqs.Sqs.error;
import static dev.funes.aws.sqs.Sqs.eventually;
import static dev.funes.aws.sqs.Sqs.redriveTo;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.aws.Sdk;
import dev.funes.aws.Secured;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.CreatedAccessKey;
import dev.funes.client.QuotaLimits;
import dev.funes.server.testing.FunesCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;

/** Access rules and quotas, on a node with TLS and access keys. */
@Tag("slow")
class SqsAccessTest {
  @RegisterExtension
  static final FunesCluster cluster = FunesCluster.ofNodes(1).withSecurity().withListener("aws");

  private static final long UNLIMITED = 1 << 30;
  private static final List<Sqs> clients = new CopyOnWriteArrayList<>();
  private static Secured secured;
  private static CreatedAccessKey olgaKey;
  private static Sqs olga;

  @BeforeAll
  static void createOwner() throws Exception {
    secured = Secured.of(cluster);
    olgaKey = owner("olga");
    olga = open(olgaKey);
  }

  @AfterAll
  static void close() {
    clients.forEach(Sqs::close);
    secured.admin().close();
  }

  @Test
  void accessRulesApplyToEachActionAndRevealNoOtherQueue() {
    Sqs carl = open(secured.user("carl"));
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

    secured.allow("carl", Operation.WRITE, ResourceType.TOPIC, "jobs");
    carl.send(carl.client().getQueueUrl(r -> r.queueName("jobs")).queueUrl(), "a");
    assertThat(error(() -> carl.poll(url, 1))).contains("AccessDenied");
    assertThat(error(() -> carl.client().purgeQueue(r -> r.queueUrl(url))))
        .contains("AccessDenied");

    secured.allow("carl", Operation.READ, ResourceType.TOPIC, "failed");
    secured.allow("carl", Operation.READ, ResourceType.GROUP, "failed");
    assertThat(carl.poll(dead, 1)).isEmpty();
    assertThat(carl.client().listQueues().queueUrls()).containsExactly(dead);
    assertThat(carl.client().listDeadLetterSourceQueues(r -> r.queueUrl(dead)).queueUrls())
        .isEmpty();
    assertThat(error(() -> carl.client().deleteQueue(r -> r.queueUrl(dead))))
        .contains("AccessDenied");
    assertThat(
            error(() ->
                carl.client()
                    .startMessageMoveTask(r -> r.sourceArn(arn(dead)).destinationArn(arn("none")))))
        .contains("AccessDenied");

    olga.send(dead, "b");
    String secret = olga.named("secret");
    olga.client().startMessageMoveTask(r -> r.sourceArn(arn(dead)).destinationArn(arn(secret)));
    assertThat(olga.receive(secret).body()).isEqualTo("b");
    assertThat(olga.task(dead).destinationArn()).isEqualTo(arn(secret));
    assertThat(carl.task(dead).destinationArn()).isNull();
  }

  @Test
  void aProduceQuotaDelaysSendsButNotReceives() {
    String url = olga.queue();
    limit("olga", QuotaLimits.NONE.withProduceBytesPerSecond(1024));
    olga.send(url, "x".repeat(500_000));
    CompletableFuture<Void> delayed = start(() -> olgaOnNewConnection().send(url, "later"));
    olga.delete(url, olga.receive(url));
    assertThat(olga.poll(url, 1)).isEmpty();

    limit("olga", QuotaLimits.NONE.withProduceBytesPerSecond(UNLIMITED));
    delayed.join();
    assertThat(olga.receive(url).body()).isEqualTo("later");
  }

  @Test
  void aFetchQuotaDelaysReceivesButNotSendsOrDeletes() {
    String url = olga.queue();
    limit("olga", QuotaLimits.NONE.withFetchBytesPerSecond(1024));
    olga.send(url, "x".repeat(500_000), "later");
    Message large = olga.receive(url);
    CompletableFuture<Void> delayed =
        start(() -> assertThat(olgaOnNewConnection().receive(url).body()).isEqualTo("later"));
    eventually().until(() -> polls() == 1);
    olga.delete(url, large);
    olga.send(url, "last");
    assertThat(olga.counts(url)).containsExactly(2, 0, 0);

    limit("olga", QuotaLimits.NONE.withFetchBytesPerSecond(UNLIMITED));
    delayed.join();
  }

  @Test
  void aConnectionQuotaThrottlesBothServices() {
    CreatedAccessKey key = owner("cleo");
    limit("cleo", QuotaLimits.NONE.withConnections(1));
    String url = olga.queue();
    Sqs cleo = open(key);
    CompletableFuture<Void> polling =
        start(() ->
            eventually()
                .until(() ->
                    cleo.client()
                        .receiveMessage(r -> r.queueUrl(url).waitTimeSeconds(20))
                        .hasMessages()));
    eventually().until(() -> polls() == 1);

    try (SqsClient sqs = once(SqsClient.builder().httpClientBuilder(secured.http()), key);
        SnsClient sns = once(SnsClient.builder().httpClientBuilder(secured.http()), key)) {
      for (ThrowingCallable call : List.<ThrowingCallable>of(sqs::listQueues, sns::listTopics)) {
        assertThatThrownBy(call)
            .hasMessageContaining("cleo")
            .isInstanceOfSatisfying(
                AwsServiceException.class, e -> assertThat(e.isThrottlingException()).isTrue());
      }
    }
    olga.send(url, "end");
    polling.join();
  }

  @Test
  void aMoveTaskFailsWhenItsUserLosesAPermission() {
    Sqs mona = open(owner("mona"));
    String dead = olga.named("moved-dead");
    olga.named("moved", "RedrivePolicy", redriveTo(dead, 5));
    for (int i = 0; i < 30; i++) {
      olga.send(dead, "m");
    }
    mona.client()
        .startMessageMoveTask(r ->
            r.sourceArn(arn(dead)).destinationArn(arn("moved")).maxNumberOfMessagesPerSecond(1));

    secured.deny("mona", Operation.WRITE, "moved");

    eventually()
        .untilAsserted(() ->
            assertThat(
                    olga.client()
                        .listMessageMoveTasks(r -> r.sourceArn(arn(dead)))
                        .results()
                        .getFirst()
                        .failureReason())
                .contains("mona has no WRITE permission"));
    assertThat(olga.poll(dead, 1)).isNotEmpty();
  }

  /** A new connection waits for the user's debt, but another one in the SDK's pool would not. */
  private static Sqs olgaOnNewConnection() {
    return open(olgaKey);
  }

  private static CreatedAccessKey owner(String name) {
    secured.allow(name, Operation.ALL, ResourceType.TOPIC, "*");
    secured.allow(name, Operation.ALL, ResourceType.GROUP, "*");
    return secured.user(name);
  }

  private static void limit(String user, QuotaLimits limits) {
    secured.admin().security().alterQuota(user, limits);
  }

  private static CompletableFuture<Void> start(Runnable action) {
    return CompletableFuture.runAsync(action, Thread::startVirtualThread);
  }

  private static int polls() {
    return Sqs.polls(cluster);
  }

  private static Sqs open(CreatedAccessKey key) {
    clients.add(Sqs.open(address(), key.key().id(), key.secret(), secured.http()));
    return clients.getLast();
  }

  /** Returns a client that does not retry. */
  private static <C> C once(AwsClientBuilder<?, C> builder, CreatedAccessKey key) {
    builder.overrideConfiguration(all -> all.retryStrategy(AwsRetryStrategy.doNotRetry()));
    return Sdk.build(builder, address(), key.key().id(), key.secret());
  }

  private static String address() {
    return "https://" + cluster.address("aws", 1);
  }
}

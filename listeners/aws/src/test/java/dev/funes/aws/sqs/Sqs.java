package dev.funes.aws.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.funes.aws.Sdk;
import dev.funes.aws.api.Arns;
import dev.funes.server.NodeMetrics;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.core.ConditionFactory;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.ListMessageMoveTasksResultEntry;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.SqsException;

/** The real SDK, which verifies every MD5, with shorthands for tests. */
record Sqs(SqsClient client) implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final AtomicInteger NAMES = new AtomicInteger();

  static Sqs open(
      String endpoint, String keyId, String secret, UrlConnectionHttpClient.Builder http) {
    return new Sqs(
        Sdk.build(
            SqsClient.builder()
                .httpClientBuilder(
                    http.socketTimeout(PATIENCE)
                        .proxyConfiguration(proxy ->
                            proxy
                                .useSystemPropertyValues(false)
                                .useEnvironmentVariablesValues(false))),
            endpoint,
            keyId,
            secret));
  }

  static ConditionFactory eventually() {
    return await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(20));
  }

  /** Returns the number of ReceiveMessage requests that the first node is serving. */
  static int polls(FunesCluster cluster) {
    return (int) NodeMetrics.of(cluster.node(1)).get("funes.sqs.polls").gauge().value();
  }

  static Map<String, String> pairs(String... namesAndValues) {
    Map<String, String> pairs = new HashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      pairs.put(namesAndValues[i], namesAndValues[i + 1]);
    }
    return pairs;
  }

  static String arn(String url) {
    return Arns.of("sqs", Arns.queueOfUrl(url));
  }

  static String redriveTo(String url, int receives) {
    return "{\"deadLetterTargetArn\":\"%s\",\"maxReceiveCount\":%d}".formatted(arn(url), receives);
  }

  static List<String> bodies(List<Message> messages) {
    return messages.stream().map(Message::body).toList();
  }

  /** Returns the class, code and message of the SDK's exception. */
  static String error(ThrowingCallable call) {
    SqsException error = catchThrowableOfType(SqsException.class, call);
    assertThat(error).as("the error").isNotNull();
    return "%s %s: %s"
        .formatted(
            error.getClass().getSimpleName(),
            error.awsErrorDetails().errorCode(),
            error.awsErrorDetails().errorMessage());
  }

  /** Creates a queue, which is FIFO if the attributes say so. Its leases outlast a slow test. */
  String queue(String... attributes) {
    return named(
        "q" + NAMES.incrementAndGet() + (List.of(attributes).contains("FifoQueue") ? ".fifo" : ""),
        attributes);
  }

  String named(String name, String... attributes) {
    Map<String, String> all = pairs(attributes);
    all.putIfAbsent("VisibilityTimeout", "600");
    return client.createQueue(r -> r.queueName(name).attributesWithStrings(all)).queueUrl();
  }

  void set(String url, String... attributes) {
    client.setQueueAttributes(r -> r.queueUrl(url).attributesWithStrings(pairs(attributes)));
  }

  Map<String, String> attributes(String url) {
    return client
        .getQueueAttributes(r -> r.queueUrl(url).attributeNamesWithStrings("All"))
        .attributesAsStrings();
  }

  /** Returns the numbers of visible, leased and delayed messages. */
  List<Integer> counts(String url) {
    return AttributeView.COUNTS.stream().map(attributes(url)::get).map(Integer::valueOf).toList();
  }

  void send(String url, String... bodies) {
    for (String body : bodies) {
      client.sendMessage(r -> r.queueUrl(url).messageBody(body));
    }
  }

  /** Sends to a FIFO queue. The first letter of a body is its group. */
  void sendInGroups(String url, String... bodies) {
    for (String body : bodies) {
      client.sendMessage(r ->
          r.queueUrl(url)
              .messageBody(body)
              .messageGroupId(body.substring(0, 1))
              .messageDeduplicationId(body));
    }
  }

  /** Receives what is visible now. */
  List<Message> poll(String url, int max) {
    return client
        .receiveMessage(r ->
            r.queueUrl(url)
                .maxNumberOfMessages(max)
                .messageAttributeNames("All")
                .messageSystemAttributeNamesWithStrings("All"))
        .messages();
  }

  List<Message> receive(String url, int count) {
    List<Message> messages = new ArrayList<>();
    eventually()
        .until(() -> {
          messages.addAll(poll(url, Math.min(10, count - messages.size())));
          return messages.size() == count;
        });
    return messages;
  }

  Message receive(String url) {
    return receive(url, 1).getFirst();
  }

  void delete(String url, Message message) {
    client.deleteMessage(r -> r.queueUrl(url).receiptHandle(message.receiptHandle()));
  }

  void hide(String url, Message message, int seconds) {
    client.changeMessageVisibility(
        r -> r.queueUrl(url).receiptHandle(message.receiptHandle()).visibilityTimeout(seconds));
  }

  ListMessageMoveTasksResultEntry task(String url) {
    return client.listMessageMoveTasks(r -> r.sourceArn(arn(url))).results().getFirst();
  }

  @Override
  public void close() {
    client.close();
  }
}

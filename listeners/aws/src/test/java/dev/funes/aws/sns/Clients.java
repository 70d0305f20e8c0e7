package dev.funes.aws.sns;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.aws.Sdk;
import dev.funes.aws.api.Arns;
import dev.funes.gateway.FilterPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.sns.model.SnsException;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;

/** The SDK's clients for one user of a node on loopback. */
record Clients(SnsClient sns, SqsClient sqs) {
  static final Duration PATIENCE = Duration.ofSeconds(90);

  static Clients of(String endpoint, SdkHttpClient http, String keyId, String secret) {
    return new Clients(
        Sdk.build(SnsClient.builder().httpClient(http), endpoint, keyId, secret),
        Sdk.build(SqsClient.builder().httpClient(http), endpoint, keyId, secret));
  }

  /** Asserts the error's code and a part of its message. */
  static void fails(String code, String cause, ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContaining(cause)
        .isInstanceOfSatisfying(
            SnsException.class, e -> assertThat(e.awsErrorDetails().errorCode()).isEqualTo(code));
  }

  static JsonNode json(String text) {
    return FilterPolicy.read(text.getBytes(UTF_8));
  }

  static String quoted(String json) {
    return json.replace('\'', '"');
  }

  String topic(String name) {
    Map<String, String> attributes =
        name.endsWith(".fifo") ? Map.of("FifoTopic", "true") : Map.of();
    return sns.createTopic(r -> r.name(name).attributes(attributes)).topicArn();
  }

  /** Returns the ARN. */
  String queue(String name) {
    sqs.createQueue(r ->
        r.queueName(name)
            .attributes(
                name.endsWith(".fifo") ? Map.of(QueueAttributeName.FIFO_QUEUE, "true") : Map.of()));
    return Arns.of("sqs", name);
  }

  /** Subscribes a queue, which it creates if necessary, or a URL. */
  String subscribe(String topic, String destination, Map<String, String> attributes) {
    boolean isUrl = destination.startsWith("http:");
    String endpoint = isUrl ? destination : queue(destination);
    return sns.subscribe(r ->
            r.topicArn(topic)
                .protocol(isUrl ? "http" : "sqs")
                .endpoint(endpoint)
                .attributes(attributes)
                .returnSubscriptionArn(true))
        .subscriptionArn();
  }

  /** Subscribes a queue without creating it, with raw delivery and a dead-letter queue. */
  String subscribeWithRedrive(String topic, String queue, String dead) {
    String policy = quoted("{'deadLetterTargetArn':'" + Arns.of("sqs", dead) + "'}");
    return sns.subscribe(r ->
            r.topicArn(topic)
                .protocol("sqs")
                .endpoint(Arns.of("sqs", queue))
                .attributes(Map.of("RawMessageDelivery", "true", "RedrivePolicy", policy)))
        .subscriptionArn();
  }

  String publish(String topic, String body) {
    return sns.publish(r -> r.topicArn(topic).message(body)).messageId();
  }

  /** Receives and deletes messages until it has at least this many. */
  List<Message> receive(String queue, int count) {
    List<Message> all = new ArrayList<>();
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          for (Message message :
              sqs.receiveMessage(r ->
                      r.queueUrl(queue)
                          .maxNumberOfMessages(10)
                          .waitTimeSeconds(1)
                          .messageAttributeNames("All")
                          .messageSystemAttributeNames(MessageSystemAttributeName.ALL))
                  .messages()) {
            all.add(message);
            sqs.deleteMessage(r -> r.queueUrl(queue).receiptHandle(message.receiptHandle()));
          }
          return all.size() >= count;
        });
    return all;
  }

  List<String> bodies(String queue, int count) {
    return receive(queue, count).stream().map(Message::body).toList();
  }
}

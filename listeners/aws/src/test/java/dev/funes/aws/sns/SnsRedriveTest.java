package dev.funes.aws.sns;

import static dev.funes.aws.sns.Clients.fails;
import static dev.funes.aws.sns.Clients.quoted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.CleanupSettings;
import dev.funes.client.NewQueue;
import dev.funes.client.Schema;
import dev.funes.client.SchemaMode;
import dev.funes.client.SchemaType;
import dev.funes.client.TopicSchema;
import dev.funes.client.TopicSettings;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Subscriptions whose queue is missing or rejects a message, with the AWS SDK. */
@Tag("cluster")
class SnsRedriveTest extends SnsFixture {
  @ParameterizedTest
  @ValueSource(strings = {"", ".fifo"})
  void aSubscriptionPrecedesAndOutlivesItsQueue(String suffix) {
    String queue = "outlived" + suffix;
    String dead = "outlived-dead" + suffix;
    String topic = aws.topic(queue);
    String arn = aws.subscribeWithRedrive(topic, queue, dead);
    aws.queue(dead);

    publish(topic, "before");
    assertThat(aws.bodies(dead, 1)).containsExactly("before");
    aws.queue(queue);
    publish(topic, "during");
    assertThat(aws.bodies(queue, 1)).containsExactly("during");
    aws.sqs().deleteQueue(r -> r.queueUrl(queue));
    publish(topic, "after");
    assertThat(aws.bodies(dead, 1)).containsExactly("after");

    assertThat(aws.subscribeWithRedrive(topic, queue, dead)).isEqualTo(arn);
    sns.unsubscribe(r -> r.subscriptionArn(arn));
    assertThat(sns.listSubscriptionsByTopic(r -> r.topicArn(topic)).subscriptions()).isEmpty();
  }

  @Test
  void withoutADeadLetterQueueTheTopicCountsTheMessage() {
    String topic = aws.topic("counted");
    aws.subscribe(topic, "counted", RAW);
    aws.sqs().deleteQueue(r -> r.queueUrl("counted"));
    publish(topic, "missed");
    aws.queue("counted");
    publish(topic, "delivered");

    assertThat(aws.bodies("counted", 1)).containsExactly("delivered");
    try (Admin admin = Admin.open(config())) {
      await()
          .atMost(Clients.PATIENCE)
          .untilAsserted(() ->
              assertThat(admin.exchanges().describe("/", "counted").droppedTotal())
                  .isEqualTo(Map.of("undeliverable", 1L)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".fifo"})
  void whatTheQueueRejectsGoesToTheDeadLetterQueue(String suffix) {
    String queue = typedQueue("integers" + suffix, "integer");
    String dead = typedQueue("booleans" + suffix, "boolean");
    String topic = aws.topic(queue);
    aws.subscribeWithRedrive(topic, queue, dead);

    fails("InvalidParameter", "integer", () -> publish(topic, "[]"));
    publish(topic, "true");
    publish(topic, "1");

    assertThat(aws.bodies(dead, 1)).containsExactly("true");
    assertThat(aws.bodies(queue, 1)).containsExactly("1");
  }

  @Test
  void aLaterQueueOnAnotherTopicMustSubscribeAgain() {
    String topic = aws.topic("moved");
    aws.queue("moved-dead");
    aws.queue("elsewhere");
    aws.subscribeWithRedrive(topic, "moved", "moved-dead");
    try (Admin admin = Admin.open(config())) {
      admin.queues().create(NewQueue.named("moved").withTopic("elsewhere"));
    }

    publish(topic, "unauthorized");
    aws.subscribeWithRedrive(topic, "moved", "moved-dead");
    publish(topic, "authorized");

    assertThat(aws.bodies("moved-dead", 1)).containsExactly("unauthorized");
    assertThat(aws.bodies("moved", 1)).containsExactly("authorized");
  }

  private static String typedQueue(String name, String type) {
    try (Admin admin = Admin.open(config())) {
      admin.schemas().register(name, Schema.of(SchemaType.JSON, quoted("{'type':'" + type + "'}")));
      admin.createTopic(
          name,
          1,
          TopicSettings.DEFAULTS,
          CleanupSettings.DEFAULTS,
          TopicSchema.of(name).withMode(SchemaMode.PLAIN));
    }
    aws.queue(name);
    return name;
  }

  private static void publish(String topic, String body) {
    sns.publish(r ->
        r.topicArn(topic)
            .message(body)
            .messageGroupId("g")
            .messageDeduplicationId(topic.endsWith(".fifo") ? body : null));
  }
}

package dev.funes.aws.sns;

import static dev.funes.aws.sns.Clients.quoted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.server.testing.FunesCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.sqs.model.Message;

/** Tools such as Terraform wait until an attribute reads back as they have set it. */
@Tag("cluster")
class ProvisioningTest {
  private static final String ARN = "arn:aws:sqs:eu-west-1:123456789012:";
  private static final String DENY = quoted("{'Statement':[{'Effect':'Deny'}]}");

  @RegisterExtension
  static final FunesCluster NODE =
      FunesCluster.ofNodes(1)
          .withListener("aws", Map.of("options", List.of("accept-unenforced-attributes")));

  private final Clients aws =
      Clients.of(
          "http://" + NODE.address("aws", 1), UrlConnectionHttpClient.create(), "key", "secret");

  @Test
  void queueAttributesReadBackAsGiven() {
    aws.queue("dead");
    Map<String, String> given =
        Map.of(
            "SqsManagedSseEnabled",
            "true",
            "KmsMasterKeyId",
            "alias/k",
            "Policy",
            DENY,
            "RedrivePolicy",
            quoted("{'deadLetterTargetArn':'" + ARN + "dead','maxReceiveCount':3}"));

    for (int attempt = 0; attempt < 2; attempt++) {
      aws.sqs().createQueue(r -> r.queueName("source").attributesWithStrings(given));
    }

    assertThat(
            aws.sqs()
                .getQueueAttributes(r -> r.queueUrl("source").attributeNamesWithStrings("All"))
                .attributesAsStrings())
        .containsAllEntriesOf(given);
  }

  @Test
  void topicAndSubscriptionAttributesReadBackAsGiven() {
    Map<String, String> given =
        Map.of(
            "FifoTopic",
            "true",
            "FifoThroughputScope",
            "Topic",
            "SignatureVersion",
            "2",
            "KmsMasterKeyId",
            "alias/k",
            "Policy",
            DENY);
    String topic = aws.sns().createTopic(r -> r.name("t.fifo").attributes(given)).topicArn();
    aws.queue("target.fifo");
    aws.queue("failed.fifo");
    Map<String, String> redrive =
        Map.of("RedrivePolicy", quoted("{'deadLetterTargetArn':'" + ARN + "failed.fifo'}"));

    String subscription =
        aws.sns()
            .subscribe(r ->
                r.topicArn(topic).protocol("sqs").endpoint(ARN + "target.fifo").attributes(redrive))
            .subscriptionArn();

    assertThat(aws.sns().getTopicAttributes(r -> r.topicArn(topic)).attributes())
        .containsAllEntriesOf(given);
    assertThat(
            aws.sns().getSubscriptionAttributes(r -> r.subscriptionArn(subscription)).attributes())
        .containsAllEntriesOf(redrive)
        .containsEntry("Endpoint", ARN + "target.fifo");
  }

  @Test
  void aRawDeliveryGainsNoAttributeAndKeepsTheTrace() {
    String topic = aws.topic("raw.fifo");
    aws.subscribe(topic, "raw-target.fifo", Map.of("RawMessageDelivery", "true"));

    aws.sns()
        .publish(r ->
            r.topicArn(topic)
                .message("m")
                .messageGroupId("g")
                .messageDeduplicationId("d")
                .overrideConfiguration(c -> c.putHeader("X-Amzn-Trace-Id", "Root=1-a")));

    Message message = aws.receive("raw-target.fifo", 1).getFirst();
    assertThat(message.messageAttributes()).isEmpty();
    assertThat(message.attributesAsStrings()).containsEntry("AWSTraceHeader", "Root=1-a");
  }
}

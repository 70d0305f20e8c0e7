package dev.funes.aws.sns;

import static dev.funes.aws.sns.Clients.fails;
import static dev.funes.aws.sns.Clients.quoted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.aws.api.Arns;
import dev.funes.client.Admin;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Subscriptions and their filter policies, with the AWS SDK. */
@Tag("cluster")
class SnsSubscriptionsTest extends SnsFixture {
  @Test
  void filterPoliciesSelectByAttributesOrBodyAndCanChange() {
    String topic = aws.topic("filter");
    String byAttributes =
        aws.subscribe(
            topic,
            "filter-a",
            Map.of(
                "RawMessageDelivery",
                "true",
                "FilterPolicy",
                quoted("{'n':[{'numeric':['>',5]}],'tags':['x']}")));
    aws.subscribe(
        topic,
        "filter-b",
        Map.of(
            "RawMessageDelivery",
            "true",
            "FilterPolicyScope",
            "MessageBody",
            "FilterPolicy",
            quoted("{'items':{'sku':['a']}}")));
    String order = quoted("{'items':[{'sku':'b'},{'sku':'a'}]}");
    var tags = attribute("String.Array", quoted("['y','x']"));

    sns.publish(r ->
        r.topicArn(topic)
            .message("small")
            .messageAttributes(Map.of("n", attribute("Number", "5"), "tags", tags)));
    sns.publish(r ->
        r.topicArn(topic)
            .message("large")
            .messageAttributes(Map.of("n", attribute("Number", "6"), "tags", tags)));
    aws.publish(topic, order);
    sns.setSubscriptionAttributes(
        r -> r.subscriptionArn(byAttributes).attributeName("FilterPolicy").attributeValue("{}"));
    aws.publish(topic, "all");

    assertThat(aws.bodies("filter-a", 2)).containsExactly("large", "all");
    assertThat(aws.bodies("filter-b", 1)).containsExactly(order);
  }

  @Test
  void aMessageThatExhaustsTheFilterPoliciesIsRejected() {
    String topic = aws.topic("work");
    String policy = quoted("{'a':[1,2,3,4,5,6,7,8,9,10]}");
    aws.subscribe(
        topic,
        "work",
        Map.of(
            "RawMessageDelivery",
            "true",
            "FilterPolicyScope",
            "MessageBody",
            "FilterPolicy",
            policy));

    fails(
        "InvalidParameter",
        "500000 steps",
        () -> aws.publish(topic, quoted("{'a':[" + "0,".repeat(50_000) + "1]}")));
    aws.publish(topic, quoted("{'a':[0,1]}"));

    assertThat(aws.bodies("work", 1)).containsExactly(quoted("{'a':[0,1]}"));
  }

  @Test
  void subscribingAgainReturnsTheSameArnIfTheAttributesMeanTheSame() {
    String topic = aws.topic("again");
    String arn =
        aws.subscribe(
            topic,
            "again",
            Map.of("RawMessageDelivery", "True", "FilterPolicy", quoted("{'a':[1],'b':[2]}")));

    assertThat(
            aws.subscribe(
                topic,
                "again",
                Map.of(
                    "RawMessageDelivery",
                    "true",
                    "FilterPolicy",
                    quoted("\uFEFF{ 'b':[2],\r\n'a':[1]}\r\n"))))
        .isEqualTo(arn);
    fails(
        "InvalidParameter",
        "different attributes",
        () -> aws.subscribe(topic, "again", Map.of("RawMessageDelivery", "false")));
    assertThat(sns.getSubscriptionAttributes(r -> r.subscriptionArn(arn)).attributes())
        .containsEntry("RawMessageDelivery", "true")
        .containsEntry("Endpoint", Arns.of("sqs", "again"))
        .containsEntry("FilterPolicy", quoted("{'a':[1],'b':[2]}"));
    try (Admin admin = Admin.open(config())) {
      assertThat(admin.exchanges().describe("/", "again").bindings())
          .singleElement()
          .satisfies(binding ->
              assertThat(binding.arguments())
                  .containsEntry("delivery", "raw")
                  .containsKey("attribute-filter"));
    }

    sns.unsubscribe(r -> r.subscriptionArn(arn));
    sns.unsubscribe(r -> r.subscriptionArn(arn));
    fails(
        "NotFound",
        "no subscription",
        () -> sns.getSubscriptionAttributes(r -> r.subscriptionArn(arn)));
  }
}

package dev.funes.aws.sns;

import static dev.funes.aws.sns.Clients.fails;
import static dev.funes.aws.sns.Clients.quoted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.aws.api.Arns;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.sns.model.Tag;

/** Managing topics, and bad input, with the AWS SDK. */
@org.junit.jupiter.api.Tag("cluster")
class SnsTopicsTest extends SnsFixture {
  @Test
  void topicsHaveAttributesAndTagsUntilTheyAreDeleted() {
    Tag team = Tag.builder().key("team").value("<a&b>").build();
    String topic =
        sns.createTopic(r -> r.name("life").attributes(Map.of("DisplayName", "Life")).tags(team))
            .topicArn();
    sns.tagResource(r -> r.resourceArn(topic).tags(Tag.builder().key("old").value("").build()));
    sns.untagResource(r -> r.resourceArn(topic).tagKeys("old"));

    var many =
        IntStream.range(0, 50).mapToObj(i -> Tag.builder().key("k" + i).value("").build()).toList();
    fails(
        "TagLimitExceeded", "50 tags", () -> sns.tagResource(r -> r.resourceArn(topic).tags(many)));
    assertThat(aws.topic("life")).isEqualTo(topic);
    fails(
        "InvalidParameter",
        "different attributes",
        () -> sns.createTopic(r -> r.name("life").attributes(Map.of("DisplayName", "x"))));
    assertThat(sns.listTagsForResource(r -> r.resourceArn(topic)).tags()).containsExactly(team);
    assertThat(sns.getTopicAttributes(r -> r.topicArn(topic)).attributes())
        .containsEntry("DisplayName", "Life")
        .containsEntry("SubscriptionsConfirmed", "0");
    assertThat(sns.listTopics().topics()).extracting(each -> each.topicArn()).contains(topic);

    sns.deleteTopic(r -> r.topicArn(topic));
    sns.deleteTopic(r -> r.topicArn(topic));
    fails("NotFound", "life", () -> aws.publish(topic, "x"));
    fails("ResourceNotFound", "life", () -> sns.listTagsForResource(r -> r.resourceArn(topic)));
  }

  @Test
  void badInputAndUnsupportedFeaturesAreRejectedWithTheirCause() {
    String topic = aws.topic("bad");
    String invalid = "InvalidParameter";
    fails(invalid, "Name must be", () -> aws.topic("a b"));
    fails(invalid, "FifoTopic", () -> sns.createTopic(r -> r.name("a.fifo")));
    fails(
        invalid,
        "KmsMasterKeyId",
        () -> sns.createTopic(r -> r.name("kms").attributes(Map.of("KmsMasterKeyId", "k"))));
    fails(
        invalid,
        "denies",
        () ->
            sns.setTopicAttributes(r ->
                r.topicArn(topic)
                    .attributeName("Policy")
                    .attributeValue(quoted("{'Statement':[{'Effect':'Deny'}]}"))));
    fails(
        invalid,
        "'lambda'",
        () -> sns.subscribe(r -> r.topicArn(topic).protocol("lambda").endpoint("f")));
    fails(
        invalid,
        "nested object",
        () -> aws.subscribe(topic, "unused", Map.of("FilterPolicy", quoted("{'a':{'b':[1]}}"))));
    fails(invalid, "262144 bytes", () -> aws.publish(topic, "x".repeat(262_145)));
    fails(invalid, "TopicArn must be an ARN", () -> aws.publish("bad", "x"));
    fails(
        "ParameterValueInvalid",
        "'n'",
        () ->
            sns.publish(r ->
                r.topicArn(topic)
                    .message("x")
                    .messageAttributes(Map.of("n", attribute("Number", "x")))));
    fails(
        invalid,
        "255",
        () ->
            sns.subscribe(
                r -> r.topicArn(topic).protocol("sqs").endpoint(Arns.of("sqs", "n".repeat(256)))));
    fails(
        "AuthorizationError",
        "aws-allowed-urls",
        () -> aws.subscribe(topic, "http://" + node.cluster().address("aws", 1) + "/", Map.of()));
    assertThat(sns.listSubscriptionsByTopic(r -> r.topicArn(topic)).subscriptions()).isEmpty();
  }

  @Test
  void listsHavePagesOfOneHundred() {
    List<String> topics = IntStream.range(100, 201).mapToObj(i -> aws.topic("paged" + i)).toList();
    List<String> subscriptions = new ArrayList<>();
    for (int i = 0; i < 103; i++) {
      String topic = topics.get(i / 101);
      String queue = "arn:aws:sqs:us-east-1:000000000000:paged" + i;
      subscriptions.add(
          sns.subscribe(r -> r.topicArn(topic).protocol("sqs").endpoint(queue)).subscriptionArn());
    }

    assertThat(sns.listTopics().topics()).hasSize(100);
    assertThat(sns.listTopicsPaginator().topics().stream().map(each -> each.topicArn()))
        .containsSequence(topics)
        .doesNotHaveDuplicates();
    assertThat(
            sns.listSubscriptionsPaginator().subscriptions().stream()
                .map(each -> each.subscriptionArn()))
        .containsAll(subscriptions)
        .doesNotHaveDuplicates();
    assertThat(
            sns.listSubscriptionsByTopicPaginator(r -> r.topicArn(topics.getFirst())).stream()
                .map(page -> page.subscriptions().size()))
        .containsExactly(100, 1);
    topics.forEach(topic -> sns.deleteTopic(r -> r.topicArn(topic)));
    fails("InvalidParameter", "NextToken", () -> sns.listTopics(r -> r.nextToken("?")));
  }

  @Test
  void permissionsAreStatementsOfThePolicy() {
    String topic = aws.topic("permitted");
    Map<String, String> before = sns.getTopicAttributes(r -> r.topicArn(topic)).attributes();

    sns.addPermission(r ->
        r.topicArn(topic)
            .label("a")
            .awsAccountIds("111122223333")
            .actionNames("Publish", "Subscribe"));
    assertThat(sns.getTopicAttributes(r -> r.topicArn(topic)).attributes().get("Policy"))
        .contains(quoted("['SNS:Publish','SNS:Subscribe']"), "111122223333", topic);
    sns.removePermission(r -> r.topicArn(topic).label("a"));
    assertThat(sns.getTopicAttributes(r -> r.topicArn(topic)).attributes()).isEqualTo(before);
  }
}

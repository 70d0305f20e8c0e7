package dev.funes.aws.sqs;

import static dev.funes.aws.sqs.Sqs.arn;
import static dev.funes.aws.sqs.Sqs.error;
import static dev.funes.aws.sqs.Sqs.redriveTo;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.TopicSettings;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.ListQueuesResponse;

/** The definitions of queues, as the AWS SDK for Java sees them. */
@Tag("cluster")
class SqsQueuesTest {
  @RegisterExtension static final SharedNode node = new SharedNode();

  private final Sqs sqs = node.sqs();
  private final SqsClient client = sqs.client();

  @Test
  void aQueueOnAnExistingTopicIsEmptyWhenItIsCreatedAgain() {
    try (Admin admin = admin()) {
      admin.createTopic("existing", 1, TopicSettings.DEFAULTS);
    }
    String url = sqs.named("existing");
    sqs.send(url, "old");
    client.deleteQueue(r -> r.queueUrl(url));

    assertThat(sqs.counts(sqs.named("existing"))).containsExactly(0, 0, 0);
  }

  @Test
  void aFifoQueueNeedsOnePartitionToFindDuplicatesAcrossGroups() {
    try (Admin admin = admin()) {
      admin.createTopic("wide.fifo", 2, TopicSettings.DEFAULTS);
    }

    assertThat(error(() -> sqs.named("wide.fifo", "FifoQueue", "true")))
        .contains("topic wide.fifo must have one partition");
    sqs.named("wide.fifo", "FifoQueue", "true", "DeduplicationScope", "messageGroup");
  }

  @Test
  void creatingAgainComparesOnlyTheGivenAttributes() {
    String url = sqs.named("recreated", "DelaySeconds", "5");
    assertThat(url).isEqualTo("http://" + node.address() + "/000000000000/recreated");
    assertThat(sqs.named("recreated")).isEqualTo(url);
    assertThat(sqs.named("recreated", "DelaySeconds", "05", "MessageRetentionPeriod", "345600"))
        .isEqualTo(url);
    assertThat(error(() -> sqs.named("recreated", "DelaySeconds", "6")))
        .isEqualTo(
            "QueueNameExistsException QueueAlreadyExists: queue recreated already exists with another value of DelaySeconds");

    client.deleteQueue(r -> r.queueUrl(url));
    assertThat(error(() -> sqs.send(url, "a")))
        .startsWith("QueueDoesNotExistException AWS.SimpleQueueService.NonExistentQueue");
    assertThat(error(() -> client.getQueueUrl(r -> r.queueName("no such queue"))))
        .startsWith("QueueDoesNotExistException");
  }

  @Test
  void attributesAreChangedRemovedAndReturnedByName() {
    String dead = sqs.queue();
    String url = sqs.queue();
    String saved = (char) 0xFEFF + redriveTo(dead, 3).replace(":3", ":\"3\"") + "\r\n";
    sqs.set(
        url,
        "RedrivePolicy",
        saved,
        "VisibilityTimeout",
        "0",
        "MessageRetentionPeriod",
        "60",
        "Policy",
        "{\"Statement\": []}");
    assertThat(sqs.attributes(url))
        .containsAllEntriesOf(
            Sqs.pairs(
                "RedrivePolicy",
                redriveTo(dead, 3),
                "VisibilityTimeout",
                "0",
                "MessageRetentionPeriod",
                "60",
                "Policy",
                "{\"Statement\":[]}"));

    sqs.set(url, "RedrivePolicy", "", "Policy", "");
    assertThat(
            client
                .getQueueAttributes(r ->
                    r.queueUrl(url)
                        .attributeNamesWithStrings("QueueArn", "RedrivePolicy", "Policy"))
                .attributesAsStrings())
        .isEqualTo(Map.of("QueueArn", arn(url)));
  }

  @Test
  void invalidAndUnsupportedSettingsCreateNothing() {
    String closed = sqs.queue("RedriveAllowPolicy", "{\"redrivePermission\":\"denyAll\"}");
    assertThat(error(() -> sqs.named("bad name"))).contains("InvalidParameterValue", "QueueName");
    assertThat(error(() -> sqs.named("bad.fifo"))).contains("FifoQueue");
    assertThat(rejection("Colour", "red")).startsWith("InvalidAttributeNameException");
    assertThat(rejection("DelaySeconds", "901"))
        .startsWith("InvalidAttributeValueException")
        .contains("0 to 900");
    assertThat(rejection("ContentBasedDeduplication", "true")).contains("FIFO queues only");
    assertThat(rejection("KmsMasterKeyId", "k")).startsWith("UnsupportedOperationException");
    assertThat(rejection("Policy", "{\"Statement\":[{\"Effect\":\"Deny\"}]}"))
        .startsWith("UnsupportedOperationException");
    assertThat(rejection("RedrivePolicy", "{")).contains("RedrivePolicy is not valid JSON");
    assertThat(rejection("RedrivePolicy", redriveTo("absent", 1)))
        .contains("'absent' does not exist");
    assertThat(rejection("RedrivePolicy", redriveTo(closed, 1))).contains("RedriveAllowPolicy");
    assertThat(
            error(() ->
                sqs.named("bad.fifo", "FifoQueue", "true", "RedrivePolicy", redriveTo(closed, 1))))
        .contains("must be a FIFO queue");

    assertThat(client.listQueues(r -> r.queueNamePrefix("bad")).queueUrls()).isEmpty();
  }

  @Test
  void queuesAreTaggedAndListedInPages() {
    String url =
        client.createQueue(r -> r.queueName("page1").tags(Map.of("a", "1", "b", "2"))).queueUrl();
    client.tagQueue(r -> r.queueUrl(url).tags(Map.of("b", "", "c", "é")));
    client.untagQueue(r -> r.queueUrl(url).tagKeys("a"));
    Map<String, String> many =
        IntStream.range(0, 49).boxed().collect(Collectors.toMap(i -> "t" + i, _ -> "v"));
    assertThat(error(() -> client.tagQueue(r -> r.queueUrl(url).tags(many))))
        .contains("at most 50 tags");
    assertThat(client.listQueueTags(r -> r.queueUrl(url)).tags())
        .isEqualTo(Map.of("b", "", "c", "é"));

    String second = sqs.named("page2");
    assertThat(
            client.listQueuesPaginator(r -> r.queueNamePrefix("page").maxResults(1)).stream()
                .map(ListQueuesResponse::queueUrls))
        .containsExactly(List.of(url), List.of(second));
  }

  private String rejection(String attribute, String value) {
    return error(() -> sqs.named("bad", attribute, value));
  }

  private static Admin admin() {
    return Admin.open(ClientConfig.builder().servers(node.cluster().addresses()).build());
  }

  @Test
  void permissionsAreStatementsOfThePolicy() {
    String url = sqs.queue();
    for (String label : List.of("a", "b", "b")) {
      client.addPermission(
          r -> r.queueUrl(url).label(label).awsAccountIds("111122223333").actions("SendMessage"));
    }
    assertThat(
            error(() ->
                client.addPermission(
                    r -> r.queueUrl(url).label("b").awsAccountIds("111122223333").actions("*"))))
        .contains("InvalidParameterValue", "Label 'b'");

    client.removePermission(r -> r.queueUrl(url).label("a"));
    assertThat(sqs.attributes(url).get("Policy"))
        .containsOnlyOnce("Sid")
        .contains("\"b\"", "SQS:SendMessage", "arn:aws:iam::111122223333:root", Sqs.arn(url));
    client.removePermission(r -> r.queueUrl(url).label("b"));
    assertThat(sqs.attributes(url)).doesNotContainKey("Policy");
  }
}

package dev.funes.aws.sns;

import static dev.funes.aws.sns.Clients.fails;
import static dev.funes.aws.sns.Clients.json;
import static dev.funes.aws.sns.Clients.quoted;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.aws.api.Arns;
import dev.funes.aws.api.Result;
import dev.funes.aws.message.AwsHeaders;
import dev.funes.aws.sqs.SharedNode;
import dev.funes.client.Admin;
import dev.funes.client.CleanupSettings;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.Schema;
import dev.funes.client.SchemaMode;
import dev.funes.client.SchemaType;
import dev.funes.client.TopicSchema;
import dev.funes.client.TopicSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.sns.model.MessageAttributeValue;
import software.amazon.awssdk.services.sns.model.PublishBatchRequestEntry;
import software.amazon.awssdk.services.sns.model.PublishResponse;
import software.amazon.awssdk.services.sns.model.Tag;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;

/** Topics and their queues, with the AWS SDK. */
class SnsTest {
  @RegisterExtension static final SharedNode node = new SharedNode();

  private static final Map<String, String> RAW = Map.of("RawMessageDelivery", "true");
  private static Clients aws;
  private static SnsClient sns;

  @BeforeAll
  static void connect() {
    aws =
        Clients.of(
            "http://" + node.cluster().address("aws", 1),
            UrlConnectionHttpClient.create(),
            "key",
            "secret");
    sns = aws.sns();
  }

  @Test
  void attributesAreInTheEnvelopeUnlessDeliveryIsRaw() {
    String topic = aws.topic("fan");
    aws.subscribe(topic, "fan-envelope", Map.of());
    aws.subscribe(topic, "fan-raw", RAW);
    String body = "<a href=\"é\">&\r\n😀";
    var bytes =
        MessageAttributeValue.builder()
            .dataType("Binary")
            .binaryValue(SdkBytes.fromByteArray(new byte[] {0, -1}))
            .build();

    String id =
        sns.publish(
                r ->
                    r.topicArn(topic)
                        .message(body)
                        .subject("Hi")
                        .messageAttributes(Map.of("n", attribute("Number", "7"), "b", bytes)))
            .messageId();

    Message wrapped = aws.receive("fan-envelope", 1).getFirst();
    ObjectNode envelope = (ObjectNode) json(wrapped.body());
    assertThat(wrapped.messageAttributes()).isEmpty();
    assertThat(envelope.remove("Message").asText()).isEqualTo(body);
    assertThat(envelope.remove("Timestamp").asText()).matches(".{10}T.{12}Z");
    assertThat(envelope)
        .isEqualTo(
            json(
                quoted(
                    "{'Type':'Notification','MessageId':'%s','TopicArn':'%s','Subject':'Hi','MessageAttributes':{'n':{'Type':'Number','Value':'7'},'b':{'Type':'Binary','Value':'AP8='}}}"
                        .formatted(id, topic))));
    Message raw = aws.receive("fan-raw", 1).getFirst();
    assertThat(raw.body()).isEqualTo(body);
    assertThat(raw.messageAttributes()).containsOnlyKeys("n", "b");
    assertThat(raw.messageAttributes().get("n").dataType()).isEqualTo("Number");
  }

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

    sns.publish(
        r ->
            r.topicArn(topic)
                .message("small")
                .messageAttributes(Map.of("n", attribute("Number", "5"), "tags", tags)));
    sns.publish(
        r ->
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
          .satisfies(
              binding ->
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
    aws.subscribe(topic, "again", Map.of());
    aws.sqs().deleteQueue(r -> r.queueUrl("again"));
    assertThat(sns.listSubscriptionsByTopic(r -> r.topicArn(topic)).subscriptions()).isEmpty();
  }

  @Test
  void aFifoTopicDeduplicatesAndPassesBothIdsOnInOrder() {
    String topic = aws.topic("order.fifo");
    aws.subscribe(topic, "first.fifo", Map.of());
    PublishResponse original =
        sns.publish(
            r -> r.topicArn(topic).message("0").messageGroupId("g").messageDeduplicationId("d0"));
    Message first = aws.receive("first.fifo", 1).getFirst();
    assertThat(first.attributesAsStrings())
        .containsEntry("MessageGroupId", "g")
        .containsEntry("MessageDeduplicationId", "d0");
    assertThat(json(first.body()).path("SequenceNumber").asText())
        .isEqualTo(original.sequenceNumber());

    aws.subscribe(topic, "later.fifo", RAW); // Only the topic knows that d0 is a duplicate.
    PublishResponse repeated =
        sns.publish(
            r ->
                r.topicArn(topic)
                    .message("again")
                    .messageGroupId("g")
                    .messageDeduplicationId("d0"));
    fails(
        "InvalidParameter",
        "requires MessageDeduplicationId",
        () -> sns.publish(r -> r.topicArn(topic).message("x").messageGroupId("g")));
    sns.setTopicAttributes(
        r -> r.topicArn(topic).attributeName("ContentBasedDeduplication").attributeValue("true"));
    List<String> bodies = List.of("1", "2", "1", "3", "4");
    sns.publishBatch(
        r ->
            r.topicArn(topic)
                .publishBatchRequestEntries(
                    IntStream.range(0, 5)
                        .mapToObj(i -> entry("e" + i, bodies.get(i)).messageGroupId("g").build())
                        .toList()));

    assertThat(repeated.messageId()).isEqualTo(original.messageId());
    assertThat(repeated.sequenceNumber()).isEqualTo(original.sequenceNumber());
    assertThat(aws.bodies("later.fifo", 4)).containsExactly("1", "2", "3", "4");
    fails("InvalidParameter", "requires MessageGroupId", () -> aws.publish(topic, "x"));
    fails(
        "InvalidParameter",
        "only to a FIFO topic",
        () -> aws.subscribe(aws.topic("plain"), "later.fifo", RAW));
  }

  @Test
  void aBatchHonorsMessageStructureAndFailsEntriesSingly() {
    String topic = aws.topic("batch");
    aws.subscribe(topic, "batch", RAW);

    var result =
        sns.publishBatch(
            r ->
                r.topicArn(topic)
                    .publishBatchRequestEntries(
                        entry("a", quoted("{'default':'d','sqs':'for queues'}"))
                            .messageStructure("json")
                            .build(),
                        entry("b", quoted("{'sqs':'no default'}")).messageStructure("json").build(),
                        entry("c", quoted("{'default':'d','http':'h'}"))
                            .messageStructure("json")
                            .build()));

    assertThat(result.successful()).extracting(each -> each.id()).containsExactly("a", "c");
    assertThat(result.failed())
        .extracting(each -> each.id() + " " + each.code())
        .containsExactly("b InvalidParameter");
    assertThat(aws.bodies("batch", 2)).containsExactly("for queues", "d");
    String half = "x".repeat(140_000);
    fails(
        "BatchRequestTooLong",
        "262144",
        () ->
            sns.publishBatch(
                r ->
                    r.topicArn(topic)
                        .publishBatchRequestEntries(
                            entry("a", half).build(), entry("b", half).build())));
    fails(
        "BatchEntryIdsNotDistinct",
        "'a'",
        () ->
            sns.publishBatch(
                r ->
                    r.topicArn(topic)
                        .publishBatchRequestEntries(
                            entry("a", "1").build(), entry("a", "2").build())));
  }

  @Test
  void recordsOfOtherProtocolsFanOutToo() {
    aws.subscribe(
        aws.topic("native"), "native", Map.of("FilterPolicy", quoted("{'kind':['wanted']}")));
    try (Producer producer = Producer.open(config())) {
      for (String kind : List.of("other", "wanted")) {
        producer
            .send(
                new ProducerRecord(
                    "exchange.native",
                    null,
                    null,
                    new byte[] {-1},
                    List.of(AwsHeaders.text("kind", kind)),
                    ProducerRecord.NOW))
            .join();
      }
    }

    JsonNode envelope = json(aws.bodies("native", 1).getFirst());

    assertThat(envelope.path("Message").asText()).isEqualTo("/w==");
    assertThat(envelope.at("/MessageAttributes/funes-encoding/Value").asText()).isEqualTo("base64");
    assertThat(envelope.at("/MessageAttributes/kind/Value").asText()).isEqualTo("wanted");
  }

  @Test
  void aQueueWithASchemaRejectsWhatSqsAndSnsWouldWriteToIt() {
    try (Admin admin =
        Admin.open(
            ClientConfig.builder()
                .servers(node.cluster().addresses())
                .requestTimeout(Clients.PATIENCE)
                .build())) {
      String schema = quoted("{'properties': {'total': {'type': 'integer'}}}");
      admin.schemas().register("orders-value", Schema.of(SchemaType.JSON, schema));
      admin.createTopic(
          "typed",
          1,
          TopicSettings.DEFAULTS,
          CleanupSettings.DEFAULTS,
          TopicSchema.of("orders-value").withMode(SchemaMode.PLAIN));
    }
    String bad = quoted("{'total': 'many'}");
    String good = quoted("{'total': 1}");
    for (String name : List.of("checked", "checked.fifo")) {
      String topic = aws.topic(name);
      aws.subscribe(topic, "typed", RAW);
      aws.subscribe(topic, "untyped", RAW);
      Function<String, PublishResponse> publish =
          body ->
              sns.publish(
                  r ->
                      r.topicArn(topic)
                          .message(body)
                          .messageGroupId("g")
                          .messageDeduplicationId(name.endsWith(".fifo") ? "same" : null));
      fails("InvalidParameter", "total", () -> publish.apply(bad));
      var _ = publish.apply(good);
      assertThat(aws.bodies("typed", 1)).containsExactly(good);
      assertThat(aws.bodies("untyped", 1)).containsExactly(good);
    }

    var batch =
        aws.sqs()
            .sendMessageBatch(
                r ->
                    r.queueUrl("typed")
                        .entries(
                            SendMessageBatchRequestEntry.builder()
                                .id("bad")
                                .messageBody(bad)
                                .build(),
                            SendMessageBatchRequestEntry.builder()
                                .id("good")
                                .messageBody(good)
                                .build()));
    assertThat(batch.failed())
        .singleElement()
        .satisfies(
            entry ->
                assertThat(entry.id() + " " + entry.code() + " " + entry.message())
                    .startsWith("bad InvalidParameterValue")
                    .contains("total"));
    assertThat(aws.bodies("typed", 1)).containsExactly(good);
  }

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
            sns.setTopicAttributes(
                r ->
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
            sns.publish(
                r ->
                    r.topicArn(topic)
                        .message("x")
                        .messageAttributes(Map.of("n", attribute("Number", "x")))));
    fails(
        "NotFound",
        "no queue",
        () ->
            sns.subscribe(r -> r.topicArn(topic).protocol("sqs").endpoint(Arns.of("sqs", "none"))));
    fails(
        "AuthorizationError",
        "aws-allowed-urls",
        () -> aws.subscribe(topic, "http://" + node.cluster().address("aws", 1) + "/", Map.of()));
    assertThat(sns.listSubscriptionsByTopic(r -> r.topicArn(topic)).subscriptions()).isEmpty();
  }

  @Test
  void listsHavePagesOfOneHundred() {
    List<String> names = IntStream.range(1_000, 1_101).mapToObj(Integer::toString).toList();

    var page =
        Pages.of(
                Optional.empty(),
                "Items",
                names,
                name -> name,
                name -> new Result().put("Name", name))
            .members();
    String token = (String) ((Result.Single) page.getLast()).value();
    var last =
        Pages.of(
                Optional.of(token),
                "Items",
                names,
                name -> name,
                name -> new Result().put("Name", name))
            .members();

    assertThat(((Result.Items) page.getFirst()).items()).hasSize(100);
    assertThat(last)
        .singleElement()
        .satisfies(each -> assertThat(((Result.Items) each).items()).hasSize(1));
    fails("InvalidParameter", "NextToken", () -> sns.listTopics(r -> r.nextToken("?")));
  }

  private static ClientConfig config() {
    return ClientConfig.builder()
        .servers(node.cluster().addresses())
        .requestTimeout(Clients.PATIENCE)
        .build();
  }

  private static PublishBatchRequestEntry.Builder entry(String id, String body) {
    return PublishBatchRequestEntry.builder().id(id).message(body);
  }

  private static MessageAttributeValue attribute(String type, String value) {
    return MessageAttributeValue.builder().dataType(type).stringValue(value).build();
  }
}

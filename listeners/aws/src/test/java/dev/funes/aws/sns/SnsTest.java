package dev.funes.aws.sns;

import static dev.funes.aws.sns.Clients.fails;
import static dev.funes.aws.sns.Clients.json;
import static dev.funes.aws.sns.Clients.quoted;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.aws.message.AwsHeaders;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.sns.model.MessageAttributeValue;
import software.amazon.awssdk.services.sns.model.PublishResponse;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;

/** Publishing to topics and their queues, with the AWS SDK. */
@Tag("cluster")
class SnsTest extends SnsFixture {
  @Test
  void attributesAreInTheEnvelopeUnlessDeliveryIsRaw() {
    String topic = aws.topic("fan");
    String subscription = aws.subscribe(topic, "fan-envelope", Map.of());
    aws.subscribe(topic, "fan-raw", RAW);
    String body = "<a href=\"é\">&\r\n😀";
    var bytes =
        MessageAttributeValue.builder()
            .dataType("Binary")
            .binaryValue(SdkBytes.fromByteArray(new byte[] {0, -1}))
            .build();

    String id =
        sns.publish(r ->
                r.topicArn(topic)
                    .message(body)
                    .subject("Hi")
                    .messageAttributes(Map.of("n", attribute("Number", "7"), "ß", bytes)))
            .messageId();

    Message wrapped = aws.receive("fan-envelope", 1).getFirst();
    ObjectNode envelope = (ObjectNode) json(wrapped.body());
    assertThat(wrapped.messageAttributes()).isEmpty();
    assertThat(envelope.remove("Message").asText()).isEqualTo(body);
    assertThat(envelope.remove("UnsubscribeURL").asText())
        .contains("Action=Unsubscribe")
        .endsWith(subscription.replace(":", "%3A"));
    assertThat(envelope.remove("Timestamp").asText()).matches(".{10}T.{12}Z");
    assertThat(envelope)
        .isEqualTo(
            json(
                quoted(
                    "{'Type':'Notification','MessageId':'%s','TopicArn':'%s','Subject':'Hi','MessageAttributes':{'n':{'Type':'Number','Value':'7'},'ß':{'Type':'Binary','Value':'AP8='}}}"
                        .formatted(id, topic))));
    Message raw = aws.receive("fan-raw", 1).getFirst();
    assertThat(raw.body()).isEqualTo(body);
    assertThat(raw.messageAttributes()).containsOnlyKeys("n", "ß");
    assertThat(raw.messageAttributes().get("n").dataType()).isEqualTo("Number");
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
        sns.publish(r ->
            r.topicArn(topic).message("again").messageGroupId("g").messageDeduplicationId("d0"));
    fails(
        "InvalidParameter",
        "requires MessageDeduplicationId",
        () -> sns.publish(r -> r.topicArn(topic).message("x").messageGroupId("g")));
    sns.setTopicAttributes(
        r -> r.topicArn(topic).attributeName("ContentBasedDeduplication").attributeValue("true"));
    List<String> bodies = List.of("1", "2", "1", "3", "4");
    sns.publishBatch(r ->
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
        sns.publishBatch(r ->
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
            sns.publishBatch(r ->
                r.topicArn(topic)
                    .publishBatchRequestEntries(
                        entry("a", half).build(), entry("b", half).build())));
    fails(
        "BatchEntryIdsNotDistinct",
        "'a'",
        () ->
            sns.publishBatch(r ->
                r.topicArn(topic)
                    .publishBatchRequestEntries(entry("a", "1").build(), entry("a", "2").build())));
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
              sns.publish(r ->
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
            .sendMessageBatch(r ->
                r.queueUrl("typed")
                    .entries(
                        SendMessageBatchRequestEntry.builder().id("bad").messageBody(bad).build(),
                        SendMessageBatchRequestEntry.builder()
                            .id("good")
                            .messageBody(good)
                            .build()));
    assertThat(batch.failed())
        .singleElement()
        .satisfies(entry ->
            assertThat(entry.id() + " " + entry.code() + " " + entry.message())
                .startsWith("bad InvalidParameterValue")
                .contains("total"));
    assertThat(aws.bodies("typed", 1)).containsExactly(good);
  }

  @Test
  void aMessageHasUpToOneHundredAttributes() {
    String topic = aws.topic("wide");
    aws.subscribe(topic, "wide", Map.of());
    Map<String, MessageAttributeValue> attributes = new HashMap<>();
    IntStream.range(0, 100).forEach(i -> attributes.put("a" + i, attribute("Number", "1")));

    sns.publish(r -> r.topicArn(topic).message("m").messageAttributes(attributes));

    assertThat(json(aws.bodies("wide", 1).getFirst()).path("MessageAttributes")).hasSize(100);
    attributes.put("more", attribute("Number", "1"));
    fails(
        "ParameterValueInvalid",
        "at most 100",
        () -> sns.publish(r -> r.topicArn(topic).message("m").messageAttributes(attributes)));
  }
}

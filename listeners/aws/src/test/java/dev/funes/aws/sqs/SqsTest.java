package dev.funes.aws.sqs;

import static dev.funes.aws.sqs.Sqs.arn;
import static dev.funes.aws.sqs.Sqs.bodies;
import static dev.funes.aws.sqs.Sqs.error;
import static dev.funes.aws.sqs.Sqs.eventually;
import static dev.funes.aws.sqs.Sqs.redriveTo;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.aws.api.Arns;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueSettings;
import dev.funes.record.Header;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.BatchResultErrorEntry;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;

/** Messages, as the AWS SDK for Java sees them. */
@Tag("cluster")
class SqsTest {
  @RegisterExtension static final SharedNode node = new SharedNode();

  private final Sqs sqs = node.sqs();
  private final SqsClient client = sqs.client();

  @Test
  void attributesKeepTheirTypesAndOnlyThoseAskedForAreReturned() {
    String url = sqs.queue();
    Map<String, MessageAttributeValue> attributes =
        Map.of(
            "order.id",
            value("Number.int", "42"),
            "order.note",
            value("String.é", "<a>\r\n😀"),
            "größe.1ø",
            value("Number", "7"),
            "funes-deliver-at",
            value("String", "99999999999999"),
            "raw",
            MessageAttributeValue.builder()
                .dataType("Binary.gif")
                .binaryValue(SdkBytes.fromByteArray(new byte[] {0, -1}))
                .build());
    String id =
        client
            .sendMessage(r -> r.queueUrl(url).messageBody("é\r\n😀").messageAttributes(attributes))
            .messageId();

    Message bare = peek(url);
    assertThat(List.of(bare.messageId(), bare.body())).containsExactly(id, "é\r\n😀");
    assertThat(bare.hasMessageAttributes() || bare.hasAttributes()).isFalse();
    assertThat(bare.md5OfMessageAttributes()).isNull();
    assertThat(peek(url, "order.*").messageAttributes()).containsOnlyKeys("order.id", "order.note");
    assertThat(peek(url, "raw", "absent").messageAttributes()).containsOnlyKeys("raw");
    Message full = sqs.receive(url);
    assertThat(full.messageAttributes()).isEqualTo(attributes);
    assertThat(full.attributesAsStrings())
        .containsEntry("ApproximateReceiveCount", "4")
        .containsKey("SentTimestamp");
  }

  @Test
  void anEarlierHandleOfAStandardMessageStillCounts() {
    String url = sqs.queue();
    sqs.send(url, "a");
    Message first = sqs.receive(url);
    sqs.hide(url, first, 900);
    assertThat(sqs.poll(url, 10)).isEmpty();
    sqs.hide(url, first, 0);
    Message second = sqs.receive(url);

    sqs.hide(url, first, 0);
    assertThat(sqs.counts(url)).containsExactly(1, 0, 0);
    sqs.hide(url, first, 900);
    assertThat(sqs.counts(url)).containsExactly(0, 1, 0);
    sqs.delete(url, first);
    assertThat(sqs.counts(url)).containsExactly(0, 0, 0);

    sqs.delete(url, second);
    assertThat(error(() -> sqs.hide(url, second, 5))).startsWith("MessageNotInflightException");
    assertThat(error(() -> sqs.delete(sqs.queue(), second)))
        .startsWith("ReceiptHandleIsInvalidException");
  }

  @Test
  void aStandardQueueIsFairAndItsGroupsDoNotBlockThemselves() {
    String url = sqs.queue();
    for (String body : List.of("a", "b", "c")) {
      client.sendMessage(r -> r.queueUrl(url).messageBody(body).messageGroupId("tenant"));
    }

    Message first = sqs.receive(url);
    assertThat(first.attributesAsStrings()).containsEntry("MessageGroupId", "tenant");
    assertThat(bodies(sqs.poll(url, 10))).containsExactly("b", "c");
    try (Admin admin = admin()) {
      assertThat(List.of(url, sqs.queue("FifoQueue", "true")))
          .map(each ->
              admin.queues().describe(Arns.queueOfUrl(each)).summary().info().settings().fair())
          .containsExactly(true, false);
    }
  }

  @Test
  void aSmallTenantDoesNotWaitForTheBacklogOfAnother() {
    String url = sqs.queue();
    try (Producer producer = Producer.open(config())) {
      var record =
          ProducerRecord.of(
              Arns.queueOfUrl(url), "large".getBytes(UTF_8), "backlog".getBytes(UTF_8));
      IntStream.range(0, 12_000)
          .mapToObj(_ -> producer.send(record))
          .toList()
          .forEach(CompletableFuture::join);
    }
    client.sendMessage(r -> r.queueUrl(url).messageBody("backlog").messageGroupId("large"));
    client.sendMessage(r -> r.queueUrl(url).messageBody("first").messageGroupId("small"));
    awaitRead(url);

    assertThat(bodies(sqs.receive(url, 100))).containsOnlyOnce("first");

    client.sendMessage(r -> r.queueUrl(url).messageBody("second").messageGroupId("small"));
    awaitRead(url);
    assertThat(bodies(sqs.receive(url, 100)))
        .as("while the first is in flight")
        .containsOnlyOnce("second");
    assertThat(sqs.counts(url)).containsExactly(11_803, 200, 0);
  }

  @Test
  void aPausedQueueDeliversNothingButItsMessagesCanBeMoved() {
    String dead = sqs.queue();
    String url = sqs.queue("RedrivePolicy", redriveTo(dead, 1));
    try (Admin admin = admin()) {
      admin.queues().alter(Arns.queueOfUrl(dead), QueueSettings.DEFAULTS.withDeliveryRate(0));
      admin.queues().alter(Arns.queueOfUrl(url), QueueSettings.DEFAULTS.withDeliveryRate(1));
    }
    sqs.send(dead, "a", "b");
    assertThat(sqs.poll(dead, 10)).isEmpty();

    client.startMessageMoveTask(r -> r.sourceArn(arn(dead)).destinationArn(arn(url)));
    eventually().until(() -> sqs.counts(url).getFirst() == 2);
    List<Message> portion = eventually().until(() -> sqs.poll(url, 10), each -> !each.isEmpty());
    assertThat(bodies(portion)).containsExactly("a");
  }

  @Test
  void aLongPollGetsAMessageThatArrivesLater() {
    String url = sqs.queue("ReceiveMessageWaitTimeSeconds", "20");
    CompletableFuture<List<Message>> poll =
        CompletableFuture.supplyAsync(() -> sqs.poll(url, 10), Thread::startVirtualThread);
    eventually().until(() -> node.polls() == 1);
    sqs.send(url, "a");
    assertThat(bodies(poll.join())).containsExactly("a");
  }

  @Test
  void aChangeOfTheDelayAppliesOnlyToLaterMessages() {
    String url = sqs.queue();
    sqs.send(url, "first", "second");
    sqs.set(url, "DelaySeconds", "600");
    sqs.send(url, "delayed");
    sqs.set(url, "DelaySeconds", "0");
    sqs.send(url, "last");

    assertThat(bodies(sqs.poll(url, 10))).containsExactly("first", "second", "last");
  }

  @Test
  void aMessageOverridesTheDelayOfItsQueueAndPurgeRemovesEverything() {
    String url = sqs.queue("DelaySeconds", "900");
    sqs.send(url, "later");
    client.sendMessage(r -> r.queueUrl(url).messageBody("own delay").delaySeconds(800));
    client.sendMessage(r -> r.queueUrl(url).messageBody("now").delaySeconds(0));
    assertThat(bodies(sqs.poll(url, 10))).containsExactly("now");
    assertThat(sqs.counts(url)).containsExactly(0, 1, 2);

    client.purgeQueue(r -> r.queueUrl(url));
    assertThat(sqs.counts(url)).containsExactly(0, 0, 0);
  }

  @Test
  @SuppressWarnings("unchecked") // the SDK takes builders as generic varargs
  void theEntriesOfABatchSucceedOrFailSeparately() {
    String url = sqs.queue("MaximumMessageSize", "1024");
    var sent =
        client.sendMessageBatch(r ->
            r.queueUrl(url)
                .entries(
                    entry("a", "a"),
                    entry("nul", "\0"),
                    entry("large", "x".repeat(1025)),
                    entry("b", "b")));
    assertThat(sent.failed())
        .extracting(each -> each.id() + " " + each.code() + " " + each.senderFault())
        .containsExactly("nul InvalidMessageContents true", "large InvalidParameterValue true");
    List<Message> messages = sqs.receive(url, 2);
    assertThat(bodies(messages)).containsExactly("a", "b");

    var changed =
        client.changeMessageVisibilityBatch(r ->
            r.queueUrl(url)
                .entries(
                    e ->
                        e.id("long")
                            .receiptHandle(messages.getFirst().receiptHandle())
                            .visibilityTimeout(43_201),
                    e ->
                        e.id("b")
                            .receiptHandle(messages.getLast().receiptHandle())
                            .visibilityTimeout(0)));
    assertThat(changed.failed()).extracting(BatchResultErrorEntry::id).containsExactly("long");
    var deleted =
        client.deleteMessageBatch(r ->
            r.queueUrl(url)
                .entries(
                    e -> e.id("bad").receiptHandle("x"),
                    e -> e.id("a").receiptHandle(messages.getFirst().receiptHandle())));
    assertThat(deleted.failed())
        .extracting(BatchResultErrorEntry::code)
        .containsExactly("ReceiptHandleIsInvalid");
    assertThat(sqs.counts(url)).containsExactly(1, 0, 0);
  }

  @Test
  void anInvalidRequestStoresNothing() {
    String url = sqs.queue();
    String large = "x".repeat(600_000);
    var eleven = IntStream.range(0, 11).mapToObj(i -> entry("e" + i, "x")).toList();
    assertThat(batchError(url, List.of()))
        .startsWith("EmptyBatchRequestException AWS.SimpleQueueService.EmptyBatchRequest");
    assertThat(batchError(url, eleven)).startsWith("TooManyEntriesInBatchRequestException");
    assertThat(batchError(url, List.of(entry("a", "x"), entry("a", "x"))))
        .startsWith("BatchEntryIdsNotDistinctException");
    assertThat(batchError(url, List.of(entry("a b", "x"))))
        .startsWith("InvalidBatchEntryIdException");
    assertThat(batchError(url, List.of(entry("a", large), entry("b", large))))
        .startsWith("BatchRequestTooLongException");
    assertThat(error(() -> sqs.send(url, ""))).contains("MissingParameter", "MessageBody");
    assertThat(error(() -> sqs.sendInGroups(url, "a"))).contains("only for FIFO");
    assertThat(
            error(() ->
                client.sendMessage(r ->
                    r.queueUrl(url)
                        .messageBody("x")
                        .messageAttributes(Map.of("n", value("Number", "1e999999999"))))))
        .contains("InvalidParameterValue", "'n' must be a number");
    assertThat(error(() -> client.receiveMessage(r -> r.queueUrl(url).maxNumberOfMessages(11))))
        .contains("MaxNumberOfMessages", "1 to 10");
    assertThat(sqs.counts(url)).containsExactly(0, 0, 0);
  }

  @Test
  void deadLettersMoveBackInOrderAndCanDieAgain() {
    String dead = sqs.queue("FifoQueue", "true");
    String url = sqs.queue("FifoQueue", "true", "RedrivePolicy", redriveTo(dead, 1));
    assertThat(client.listDeadLetterSourceQueues(r -> r.queueUrl(dead)).queueUrls())
        .containsExactly(url);
    sqs.sendInGroups(url, "a1", "a2");
    sqs.receive(url, 2).forEach(message -> sqs.hide(url, message, 0));
    eventually().until(() -> sqs.counts(dead).getFirst() == 2);

    client.startMessageMoveTask(r -> r.sourceArn(arn(dead)));
    eventually().until(() -> sqs.task(dead).status().equals("COMPLETED"));
    assertThat(sqs.task(dead).approximateNumberOfMessagesMoved()).isEqualTo(2);
    List<Message> moved = sqs.receive(url, 2);
    assertThat(bodies(moved)).containsExactly("a1", "a2");

    sqs.hide(url, moved.getFirst(), 0);
    assertThat(sqs.receive(dead).attributesAsStrings())
        .containsEntry("DeadLetterQueueSourceArn", arn(url));
  }

  @Test
  void aMessageIsDeliveredAgainWhileItsDeadLetterQueueIsMissing() {
    String dead = sqs.named("deleted-dlq");
    String url = sqs.queue("RedrivePolicy", redriveTo(dead, 1));
    client.deleteQueue(r -> r.queueUrl(dead));
    sqs.send(url, "a");

    for (String count : List.of("1", "2", "3")) {
      Message message = sqs.receive(url);
      assertThat(message.attributesAsStrings()).containsEntry("ApproximateReceiveCount", count);
      sqs.hide(url, message, 0);
      assertThat(sqs.counts(url)).containsExactly(1, 0, 0);
    }

    Message last = sqs.receive(url);
    assertThat(sqs.named("deleted-dlq")).isEqualTo(dead);
    sqs.hide(url, last, 0);
    assertThat(sqs.receive(dead).body()).isEqualTo("a");
  }

  @Test
  void aRedeliveryKeepsItsTimestampsAndADeadLetterTheTimeWhenItWasSent() {
    String last = sqs.queue();
    String dead = sqs.queue("RedrivePolicy", redriveTo(last, 1));
    String url = sqs.queue("RedrivePolicy", redriveTo(dead, 2));
    sqs.send(url, "a");
    Message first = sqs.receive(url);
    String sent = first.attributesAsStrings().get("SentTimestamp");
    String received = first.attributesAsStrings().get("ApproximateFirstReceiveTimestamp");
    assertThat(Long.parseLong(received)).isGreaterThanOrEqualTo(Long.parseLong(sent));

    sqs.hide(url, first, 0);
    Message second = sqs.receive(url);
    assertThat(second.attributesAsStrings())
        .containsEntry("ApproximateFirstReceiveTimestamp", received);

    sqs.hide(url, second, 0);
    Message once = sqs.receive(dead);
    sqs.hide(dead, once, 0);
    assertThat(List.of(once, sqs.receive(last)))
        .allMatch(each -> each.messageAttributes().isEmpty())
        .map(each -> each.attributesAsStrings().get("SentTimestamp"))
        .containsOnly(sent);
  }

  @Test
  void delayedMessagesBehindAVisibleOneCountAsDelayed() {
    String url = sqs.queue();
    sqs.send(url, "now");
    for (int i = 0; i < 20; i++) {
      client.sendMessage(r -> r.queueUrl(url).messageBody("later").delaySeconds(900));
    }

    assertThat(sqs.counts(url)).containsExactly(1, 0, 20);
    assertThat(bodies(sqs.poll(url, 10))).containsExactly("now");
    assertThat(sqs.counts(url)).containsExactly(0, 1, 20);
  }

  @Test
  void queuesThatAreEachOthersDeadLetterQueueLoseNoMessage() {
    String first = sqs.queue();
    String second = sqs.queue("RedrivePolicy", redriveTo(first, 1));
    sqs.set(first, "RedrivePolicy", redriveTo(second, 1));
    sqs.send(first, "a");
    sqs.hide(first, sqs.receive(first), 0);
    sqs.hide(second, sqs.receive(second), 0);
    assertThat(sqs.receive(first).body()).isEqualTo("a");
  }

  @Test
  void aMoveTaskFailsWithoutADestinationAndCanBeCancelled() {
    String dead = sqs.queue();
    String url = sqs.queue("RedrivePolicy", redriveTo(dead, 1));
    assertThat(error(() -> client.startMessageMoveTask(r -> r.sourceArn(arn(url)))))
        .contains("must be the dead-letter queue");
    var ten = IntStream.range(0, 10).mapToObj(i -> entry("e" + i, "x")).toList();
    IntStream.range(0, 6).forEach(_ -> client.sendMessageBatch(r -> r.queueUrl(dead).entries(ten)));
    client.startMessageMoveTask(r -> r.sourceArn(arn(dead)));
    eventually()
        .until(() -> "CouldNotDetermineMessageSource".equals(sqs.task(dead).failureReason()));

    String handle =
        client
            .startMessageMoveTask(r ->
                r.sourceArn(arn(dead)).destinationArn(arn(url)).maxNumberOfMessagesPerSecond(1))
            .taskHandle();
    assertThat(error(() -> client.startMessageMoveTask(r -> r.sourceArn(arn(dead)))))
        .contains("already has a running move task");
    client.cancelMessageMoveTask(r -> r.taskHandle(handle));
    eventually().until(() -> sqs.task(dead).status().equals("CANCELLED"));
    assertThat(sqs.counts(dead).getFirst() + sqs.counts(url).getFirst()).isEqualTo(60);
    assertThat(error(() -> client.cancelMessageMoveTask(r -> r.taskHandle(handle))))
        .startsWith("ResourceNotFoundException");
  }

  @Test
  void nativeClientsShareAQueueWithSqsClients() {
    ClientConfig config = config();
    try (Admin admin = Admin.open(config);
        Producer producer = Producer.open(config)) {
      admin.queues().create("native.jobs", QueueSettings.DEFAULTS);
      producer
          .send(ProducerRecord.of("native.jobs", "k".getBytes(UTF_8), new byte[] {0, -1}))
          .join();
    }
    String url = client.getQueueUrl(r -> r.queueName("native.jobs")).queueUrl();
    Message binary = sqs.receive(url);
    assertThat(binary.body()).isEqualTo("AP8=");
    assertThat(binary.messageAttributes())
        .isEqualTo(Map.of("funes-encoding", value("String", "base64")));
    assertThat(binary.attributesAsStrings()).containsEntry("MessageGroupId", "k");
    sqs.delete(url, binary);

    client.sendMessage(
        r -> r.queueUrl(url).messageBody("b").messageAttributes(Map.of("n", value("Number", "7"))));
    try (QueueConsumer consumer = QueueConsumer.open(config, "native.jobs")) {
      assertThat(consumer.receive(Sqs.PATIENCE).orElseThrow().record().headers())
          .contains(new Header("n", "7".getBytes(UTF_8)));
    }
  }

  /** Waits until the search behind the backlog has ended, whose speed depends on the machine. */
  private static void awaitRead(String url) {
    try (Admin admin = admin()) {
      eventually()
          .until(
              () -> admin.queues().describe(Arns.queueOfUrl(url)).partitions().getFirst(),
              partition -> partition.nextOffset() == partition.endOffset());
    }
  }

  private static Admin admin() {
    return Admin.open(config());
  }

  private static ClientConfig config() {
    return ClientConfig.builder()
        .servers(node.cluster().addresses())
        .requestTimeout(Sqs.PATIENCE)
        .build();
  }

  private Message peek(String url, String... attributes) {
    return client
        .receiveMessage(r -> r.queueUrl(url).visibilityTimeout(0).messageAttributeNames(attributes))
        .messages()
        .getFirst();
  }

  private String batchError(String url, List<SendMessageBatchRequestEntry> entries) {
    return error(() -> client.sendMessageBatch(r -> r.queueUrl(url).entries(entries)));
  }

  private static SendMessageBatchRequestEntry entry(String id, String body) {
    return SendMessageBatchRequestEntry.builder().id(id).messageBody(body).build();
  }

  private static MessageAttributeValue value(String type, String text) {
    return MessageAttributeValue.builder().dataType(type).stringValue(text).build();
  }

  @Test
  void aMessageOfTheMaximumSizeCarriesItsRequestsTraceHeader() {
    String url = sqs.queue();
    String body = "x".repeat(1 << 20);

    client.sendMessage(r ->
        r.queueUrl(url)
            .messageBody(body)
            .overrideConfiguration(c -> c.putHeader("X-Amzn-Trace-Id", "Root=1-a")));

    Message message = sqs.receive(url);
    assertThat(message.body()).hasSameSizeAs(body);
    assertThat(message.attributesAsStrings()).containsEntry("AWSTraceHeader", "Root=1-a");
  }
}

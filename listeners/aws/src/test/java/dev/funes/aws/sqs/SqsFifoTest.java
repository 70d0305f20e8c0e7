package dev.funes.aws.sqs;

import static dev.funes.aws.sqs.Sqs.bodies;
import static dev.funes.aws.sqs.Sqs.error;
import static dev.funes.aws.sqs.Sqs.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.SendMessageResponse;

/** FIFO queues, as the AWS SDK for Java sees them. */
@Tag("cluster")
class SqsFifoTest {
  @RegisterExtension static final SharedNode node = new SharedNode();

  private final Sqs sqs = node.sqs();
  private final SqsClient client = sqs.client();

  @Test
  void aHiddenMessageBlocksOnlyThoseBehindItInItsGroup() {
    String url = sqs.queue("FifoQueue", "true");
    sqs.sendInGroups(url, "a1", "a2", "b1", "a3");
    List<Message> first = sqs.poll(url, 2);
    assertThat(bodies(first)).containsExactly("a1", "a2");
    assertThat(first.getFirst().attributesAsStrings())
        .containsEntry("MessageGroupId", "a")
        .containsEntry("MessageDeduplicationId", "a1");
    assertThat(bodies(sqs.poll(url, 10))).containsExactly("b1");

    sqs.hide(url, first.getFirst(), 0);
    List<Message> again = sqs.poll(url, 10);
    assertThat(bodies(again)).containsExactly("a1");
    sqs.hide(url, first.getLast(), 0);
    assertThat(sqs.poll(url, 10)).isEmpty();
    sqs.hide(url, again.getFirst(), 0);
    assertThat(bodies(sqs.poll(url, 10))).containsExactly("a1", "a2", "a3");
  }

  @Test
  void aReceiveFillsItsBatchFromOneGroupFirst() {
    String url = sqs.queue("FifoQueue", "true");
    for (int i = 0; i < 10; i++) {
      sqs.sendInGroups(url, "a" + i, "b" + i, "c" + i, "d" + i, "e" + i);
    }
    sqs.sendInGroups(url, "f0", "g0", "f1");

    for (String group : List.of("a", "b", "c", "d", "e")) {
      assertThat(bodies(sqs.poll(url, 10)))
          .isEqualTo(IntStream.range(0, 10).mapToObj(i -> group + i).toList());
    }
    assertThat(bodies(sqs.poll(url, 10))).containsExactly("f0", "f1", "g0");
  }

  @Test
  void theBacklogOfOneGroupDoesNotBlockAnother() {
    String url = sqs.named("backlog.fifo", "FifoQueue", "true");
    byte[] a = {'a'};
    try (Producer producer =
        Producer.open(
            ClientConfig.builder()
                .servers(node.cluster().addresses())
                .requestTimeout(Sqs.PATIENCE)
                .build())) {
      IntStream.range(0, 11_000)
          .mapToObj(_ -> producer.send(ProducerRecord.of("backlog.fifo", a, a)))
          .toList()
          .forEach(CompletableFuture::join);
    }
    sqs.sendInGroups(url, "b1");

    assertThat(sqs.receive(url).body()).isEqualTo("a");
    assertThat(sqs.receive(url).body()).isEqualTo("b1");
    client.deleteQueue(r -> r.queueUrl(url));
  }

  @Test
  void aFifoMessageIsDeletedOnlyWithinItsVisibilityTimeout() {
    String url = sqs.queue("FifoQueue", "true");
    sqs.sendInGroups(url, "a1");
    Message first = sqs.receive(url);
    sqs.hide(url, first, 1);
    eventually().until(() -> sqs.counts(url).getFirst() == 1);

    assertThat(error(() -> sqs.delete(url, first)))
        .contains("InvalidParameterValue", "The receipt handle has expired");
    Message second = sqs.receive(url);
    assertThat(error(() -> sqs.delete(url, first))).contains("The receipt handle has expired");
    assertThat(error(() -> sqs.hide(url, first, 0))).startsWith("MessageNotInflightException");
    assertThat(sqs.counts(url)).containsExactly(0, 1, 0);

    sqs.delete(url, second);
    sqs.delete(url, second);
    assertThat(sqs.counts(url)).containsExactly(0, 0, 0);
  }

  @Test
  void aFifoQueueDropsDuplicatesAndRepeatsAReceiveAttempt() {
    String url = sqs.queue("FifoQueue", "true", "ContentBasedDeduplication", "true");
    Function<String, SendMessageResponse> send =
        group -> client.sendMessage(r -> r.queueUrl(url).messageBody("same").messageGroupId(group));
    SendMessageResponse first = send.apply("a");
    SendMessageResponse again = send.apply("b");
    assertThat(List.of(again.messageId(), again.sequenceNumber()))
        .containsExactly(first.messageId(), first.sequenceNumber());
    assertThat(error(() -> sqs.send(url, "x"))).contains("MissingParameter", "MessageGroupId");

    Function<String, List<Message>> receive =
        attempt ->
            client
                .receiveMessage(
                    r -> r.queueUrl(url).maxNumberOfMessages(10).receiveRequestAttemptId(attempt))
                .messages();
    assertThat(receive.apply("1")).hasSize(1).isEqualTo(receive.apply("1"));
    assertThat(receive.apply("2")).isEmpty();

    sqs.set(url, "DeduplicationScope", "messageGroup");
    assertThat(send.apply("d").sequenceNumber())
        .isNotEqualTo(send.apply("c").sequenceNumber())
        .isGreaterThan(first.sequenceNumber());
  }

  @Test
  void aPurgeForgetsTheDeduplicationIds() {
    String url = sqs.queue("FifoQueue", "true");
    sqs.sendInGroups(url, "a1");
    client.purgeQueue(r -> r.queueUrl(url));

    sqs.sendInGroups(url, "a1", "a1", "a2");

    assertThat(Sqs.bodies(sqs.receive(url, 2))).containsExactly("a1", "a2");
  }

  @Test
  void aPurgeThroughAnotherInterfaceForgetsThemToo() {
    String url = sqs.queue("FifoQueue", "true");
    sqs.sendInGroups(url, "a1");
    try (Admin admin =
        Admin.open(ClientConfig.builder().servers(node.cluster().addresses()).build())) {
      admin.queues().purge(url.substring(url.lastIndexOf('/') + 1));
    }

    sqs.sendInGroups(url, "a1", "a2");

    assertThat(Sqs.bodies(sqs.poll(url, 10))).containsExactly("a1", "a2");
  }

  @Test
  void aFailingGroupDoesNotStarveAnother() {
    String url = sqs.queue("FifoQueue", "true");
    sqs.sendInGroups(url, "a1", "a2", "b1");

    sqs.hide(url, sqs.poll(url, 1).getFirst(), 0);

    assertThat(bodies(sqs.poll(url, 1))).containsExactly("b1");
    assertThat(bodies(sqs.poll(url, 1))).containsExactly("a1");
  }

  @Test
  void aFifoBatchWithoutADeduplicationIdStoresNothing() {
    String url = sqs.queue("FifoQueue", "true");
    var entry = SendMessageBatchRequestEntry.builder().messageBody("b").messageGroupId("g");
    var entries = List.of(entry.id("1").build(), entry.id("2").messageDeduplicationId("d").build());

    assertThat(Sqs.error(() -> client.sendMessageBatch(r -> r.queueUrl(url).entries(entries))))
        .contains("MessageDeduplicationId");
    assertThat(sqs.poll(url, 10)).isEmpty();
  }
}

package dev.funes.chaos.workload;

import dev.funes.chaos.history.MessageOp.Deleted;
import dev.funes.chaos.history.MessageOp.Deleting;
import dev.funes.chaos.history.MessageOp.Received;
import java.util.List;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;

/**
 * Receives and deletes messages. At times it abandons them until their visibility timeout ends, as
 * it does with the rest of a batch after a deletion fails.
 */
final class SqsWorker extends SqsQueueClient {
  private static final int ABANDON_ONE_IN = 50;
  private static final int BATCH_MAX = 10;
  private static final MessageSystemAttributeName COUNT =
      MessageSystemAttributeName.APPROXIMATE_RECEIVE_COUNT;

  SqsWorker(MessageRun run, NodeRotation nodes, int number) {
    super(run, "worker-" + number, nodes);
  }

  @Override
  void step(SqsClient sqs, String queueUrl) {
    long requestedNanos = run.now();
    List<Message> messages =
        sqs.receiveMessage(request ->
                request
                    .queueUrl(queueUrl)
                    .maxNumberOfMessages(BATCH_MAX)
                    .waitTimeSeconds(1)
                    .messageSystemAttributeNames(COUNT))
            .messages();
    for (Message message : messages) {
      int count = Integer.parseInt(message.attributes().getOrDefault(COUNT, "0"));
      run.log.add(
          new Received(
              run.now(),
              requestedNanos,
              run.destination,
              IdValues.SMALL.id(message.body()),
              count));
    }
    if (!run.shared.draining && random.nextInt(ABANDON_ONE_IN) == 0) {
      return;
    }
    for (Message message : messages) {
      long id = IdValues.SMALL.id(message.body());
      run.log.add(new Deleting(run.now(), id));
      run.consumed(id);
      sqs.deleteMessage(
          request -> request.queueUrl(queueUrl).receiptHandle(message.receiptHandle()));
      run.log.add(new Deleted(run.now(), requestedNanos, id));
    }
  }
}

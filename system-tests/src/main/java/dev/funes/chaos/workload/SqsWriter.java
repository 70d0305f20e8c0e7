package dev.funes.chaos.workload;

import dev.funes.chaos.history.MessageOp.Delayed;
import dev.funes.chaos.history.MessageOp.Sent;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.sqs.SqsClient;

/**
 * Sends one message at a time. It repeats a FIFO message until it is accepted, and at times after
 * that. Some standard messages are delayed.
 */
final class SqsWriter extends SqsQueueClient {
  private static final int GROUPS = 8;
  private static final int REPEAT_ONE_IN = 20;
  private static final int DELAY_ONE_IN = 10;
  private static final int DELAY_SECONDS_MAX = 3;

  private final ClientPace pace;
  private @Nullable Sent repeated;

  SqsWriter(MessageRun run, NodeRotation nodes, ClientPace pace) {
    super(run, "writer", nodes);
    this.pace = pace;
  }

  @Override
  void step(SqsClient sqs, String queueUrl) {
    pace.await(1, this::isStopped);
    Sent sent = repeated != null ? repeated : run.next(fifo ? random.nextInt(GROUPS) : 0);
    repeated = fifo ? sent : null;
    int delaySeconds =
        !fifo && random.nextInt(DELAY_ONE_IN) == 0 ? 1 + random.nextInt(DELAY_SECONDS_MAX) : 0;
    if (delaySeconds > 0) {
      run.log.add(new Delayed(run.now(), sent.id(), delaySeconds * 1_000L));
    }
    sqs.sendMessage(request -> {
      request.queueUrl(queueUrl).messageBody(IdValues.SMALL.text(sent.id()));
      if (fifo) {
        request
            .messageGroupId("group-" + sent.group())
            .messageDeduplicationId(Long.toString(sent.id()));
      } else if (delaySeconds > 0) {
        request.delaySeconds(delaySeconds);
      }
    });
    run.accepted(sent.id());
    if (random.nextInt(REPEAT_ONE_IN) > 0) {
      repeated = null;
    }
  }
}

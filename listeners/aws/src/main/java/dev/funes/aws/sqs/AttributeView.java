package dev.funes.aws.sqs;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.funes.aws.api.Arns;
import dev.funes.broker.QueueLookup;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueFigures;
import dev.funes.proto.v1.QueueSettings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The attributes that SQS reports for a queue. */
final class AttributeView {
  static final List<String> COUNTS =
      List.of(
          "ApproximateNumberOfMessages",
          "ApproximateNumberOfMessagesNotVisible",
          "ApproximateNumberOfMessagesDelayed");
  static final List<String> FIFO_ONLY =
      List.of(
          "FifoQueue", "ContentBasedDeduplication", "DeduplicationScope", "FifoThroughputLimit");

  private static final List<String> VERBATIM =
      List.of(
          "Policy",
          "RedriveAllowPolicy",
          "KmsDataKeyReusePeriodSeconds",
          "KmsMasterKeyId",
          "SqsManagedSseEnabled");

  private AttributeView() {}

  /** True for the names of attributes that a queue may lack. */
  static boolean isOptional(String name) {
    return FIFO_ONLY.contains(name) || VERBATIM.contains(name) || name.equals("RedrivePolicy");
  }

  /** Returns a new map of everything except the counts. */
  static Map<String, String> of(SqsQueue queue, QueueLookup lookup) {
    QueueSettings settings = queue.definition().getSettings();
    String created = Long.toString(queue.definition().getCreatedMillis() / 1_000);
    long retention =
        settings.getTtlMillis() < 0
            ? SqsQueue.RETENTION_SECONDS_MAX
            : settings.getTtlMillis() / 1_000;
    Map<String, String> view = new TreeMap<>();
    view.put("QueueArn", queue.arn());
    view.put("CreatedTimestamp", created);
    view.put(SqsQueue.MODIFIED, queue.stored(SqsQueue.MODIFIED).orElse(created));
    view.put("VisibilityTimeout", Integer.toString(queue.visibilitySeconds()));
    view.put("DelaySeconds", Long.toString(settings.getDelayMillis() / 1_000));
    view.put("MessageRetentionPeriod", Long.toString(retention));
    view.put("MaximumMessageSize", Integer.toString(queue.messageBytesMax()));
    view.put("ReceiveMessageWaitTimeSeconds", Integer.toString(queue.waitSeconds()));
    view.put("SqsManagedSseEnabled", "false");
    VERBATIM.forEach(name -> queue.stored(name).ifPresent(value -> view.put(name, value)));
    queue
        .deadLetterTarget()
        .filter(_ -> settings.getDeliveriesMax() > 0)
        .ifPresent(target -> {
          Queue known = lookup.byName(target);
          String name = known == null ? target : new SqsQueue(known).name();
          view.put(
              "RedrivePolicy",
              JsonNodeFactory.instance
                  .objectNode()
                  .put(
                      "deadLetterTargetArn",
                      Arns.asGiven(
                          SqsService.NAME, name, queue.stored(SqsQueue.TARGET_ARN).orElse("")))
                  .put("maxReceiveCount", settings.getDeliveriesMax())
                  .toString());
        });
    if (queue.isFifo()) {
      view.put("FifoQueue", "true");
      view.put("ContentBasedDeduplication", Boolean.toString(queue.deduplicatesByContent()));
      view.put("DeduplicationScope", queue.deduplicatesByGroup() ? "messageGroup" : "queue");
      view.put("FifoThroughputLimit", queue.stored("FifoThroughputLimit").orElse("perQueue"));
    }
    return view;
  }

  static Map<String, String> counts(QueueFigures figures) {
    return Map.of(
        COUNTS.get(0), Long.toString(figures.getReady()),
        COUNTS.get(1), Long.toString(figures.getLeased()),
        COUNTS.get(2), Long.toString(figures.getDelayed() + figures.getBehindTransaction()));
  }
}

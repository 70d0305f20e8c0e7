package dev.funes.aws.sqs;

import dev.funes.aws.api.Arns;
import dev.funes.aws.api.AwsText;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.Queue;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A queue as SQS clients see it. What the engine has no setting for is in the queue's attributes.
 * Any protocol may have written those, so an invalid one counts as absent.
 */
record SqsQueue(Queue definition) {
  static final String FIFO_SUFFIX = QueueAttributes.FIFO_SUFFIX;
  static final String STORED_PREFIX = "sqs.";
  static final String MODIFIED = "LastModifiedTimestamp";

  /** The ARN in the RedrivePolicy as it was given, with its region and account. */
  static final String TARGET_ARN = "DeadLetterTargetArn";

  static final int MESSAGE_BYTES_MIN = 1 << 10;
  static final int MESSAGE_BYTES_MAX = 1 << 20;
  static final int WAIT_SECONDS_MAX = 20;
  static final int DELAY_SECONDS_MAX = 900;
  static final int VISIBILITY_SECONDS_MAX = 12 * 60 * 60;
  static final int RETENTION_SECONDS_MAX = 14 * 24 * 60 * 60;

  /** The shortest lease of the engine, which stands for a visibility timeout of 0. */
  static final long LEASE_MILLIS_MIN = 100;

  static long leaseMillis(int visibilitySeconds) {
    return Math.max(LEASE_MILLIS_MIN, 1_000L * visibilitySeconds);
  }

  /** The name that clients use. */
  String name() {
    return DeclaredQueue.of(definition).name();
  }

  /** The name that the broker uses. */
  String resource() {
    return definition.getName();
  }

  long id() {
    return definition.getQueueId();
  }

  String arn() {
    return Arns.of(SqsService.NAME, name());
  }

  /** False for internal and exclusive queues, and for those of other virtual hosts. */
  boolean isReachable() {
    DeclaredQueue declared = DeclaredQueue.of(definition);
    return !definition.getInternal()
        && declared.owner().isEmpty()
        && ResourceNames.queue(ResourceNames.DEFAULT_VIRTUAL_HOST, declared.name())
            .equals(resource());
  }

  boolean isFifo() {
    return QueueAttributes.isFifo(definition);
  }

  int visibilitySeconds() {
    long millis = definition.getSettings().getLeaseMillis();
    return millis == LEASE_MILLIS_MIN ? 0 : (int) Math.ceilDiv(millis, 1_000);
  }

  int waitSeconds() {
    return number("ReceiveMessageWaitTimeSeconds", 0, WAIT_SECONDS_MAX).orElse(0);
  }

  int messageBytesMax() {
    return number("MaximumMessageSize", MESSAGE_BYTES_MIN, MESSAGE_BYTES_MAX)
        .orElse(MESSAGE_BYTES_MAX);
  }

  boolean deduplicatesByContent() {
    return stored("ContentBasedDeduplication").equals(Optional.of("true"));
  }

  boolean deduplicatesByGroup() {
    return QueueAttributes.deduplicatesByGroup(definition);
  }

  /** The resource name of the dead-letter queue. */
  Optional<String> deadLetterTarget() {
    DeadLetterPolicy policy = definition.getSettings().getDeadLetters();
    return policy.getAction() == DeadLetterPolicy.Action.TO_QUEUE
        ? Optional.of(policy.getTarget())
        : Optional.empty();
  }

  Optional<String> stored(String attribute) {
    return Optional.ofNullable(definition.getAttributesMap().get(STORED_PREFIX + attribute));
  }

  private OptionalInt number(String attribute, int min, int max) {
    return stored(attribute)
        .map(text -> AwsText.integer(text, min, max))
        .orElse(OptionalInt.empty());
  }
}

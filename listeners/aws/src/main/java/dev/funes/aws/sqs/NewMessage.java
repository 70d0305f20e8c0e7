package dev.funes.aws.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.ActionResult;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.AwsText;
import dev.funes.aws.api.CollectionShape;
import dev.funes.aws.message.AwsHeaders;
import dev.funes.aws.message.FifoIds;
import dev.funes.aws.message.MessageAttribute;
import dev.funes.aws.message.MessageAttributes;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.TraceHeaders;
import dev.funes.gateway.Message;
import dev.funes.gateway.PublishResult;
import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** A message of SendMessage or SendMessageBatch, validated for its queue. */
final class NewMessage {
  static final CollectionShape ATTRIBUTES =
      CollectionShape.map("MessageAttributes", "MessageAttribute", "Name", "Value");
  static final String TRACE = "AWSTraceHeader";

  private static final CollectionShape SYSTEM_ATTRIBUTES =
      CollectionShape.map("MessageSystemAttributes", "MessageSystemAttribute", "Name", "Value");
  private static final int TRACE_BYTES_MAX = 1 << 10;

  private final SqsQueue queue;
  private final String id = AwsText.newId();
  private final byte[] body;
  private final MessageAttributes attributes;
  private final MessageAttributes systemAttributes;
  private final Optional<String> group;
  private final Optional<String> deduplicationId;
  private final OptionalInt delaySeconds;

  /** Throws {@link AwsException} if the message is invalid. */
  NewMessage(SqsQueue queue, ActionParams params) {
    String text = params.required("MessageBody");
    int forbidden = AwsText.firstForbidden(text);
    if (forbidden >= 0) {
      throw new AwsException(
          400,
          "InvalidMessageContents",
          "MessageBody contains the character U+%04X, which is not allowed; encode binary data as base64"
              .formatted(forbidden));
    }
    this.queue = queue;
    body = text.getBytes(UTF_8);
    attributes = MessageAttributes.read(params.structureMap(ATTRIBUTES));
    systemAttributes = MessageAttributes.read(params.structureMap(SYSTEM_ATTRIBUTES));
    group = FifoIds.read(params, "MessageGroupId");
    delaySeconds = params.integer("DelaySeconds", 0, SqsQueue.DELAY_SECONDS_MAX);
    deduplicationId =
        FifoIds.read(params, "MessageDeduplicationId")
            .or(() ->
                queue.isFifo() && queue.deduplicatesByContent()
                    ? Optional.of(AwsText.sha256(body))
                    : Optional.empty());
    requireFifoIds(queue, params);
    check();
  }

  /** In a batch, this error rejects the whole request, so that no message skips an earlier one. */
  static void requireFifoIds(SqsQueue queue, ActionParams params) {
    if (queue.isFifo() && params.text("MessageGroupId").isEmpty()) {
      throw AwsException.missing("MessageGroupId");
    }
    if (queue.isFifo()
        && !queue.deduplicatesByContent()
        && params.text("MessageDeduplicationId").isEmpty()) {
      throw AwsException.invalid(
          "the message needs a MessageDeduplicationId, unless the queue has ContentBasedDeduplication");
    }
  }

  /** The size that SQS limits. */
  int bytes() {
    return body.length + attributes.bytes();
  }

  Message toMessage(long nowMillis, Optional<String> traceId) {
    List<Header> headers = AwsHeaders.of(attributes);
    headers.add(AwsHeaders.text(MessageHeaders.MESSAGE_ID, id));
    systemAttributes
        .all()
        .forEach(trace -> headers.add(new Header(AwsHeaders.TRACE, trace.value())));
    if (systemAttributes.isEmpty()) {
      traceId.ifPresent(trace -> headers.add(AwsHeaders.text(AwsHeaders.TRACE, trace)));
    }
    if (deduplicationId.isPresent()) {
      // An id has no spaces, so different pairs of group and id stay different.
      String scope = queue.deduplicatesByGroup() ? group.orElse("") : "";
      headers.add(AwsHeaders.text(AwsHeaders.DEDUPLICATION_ID, deduplicationId.get()));
      headers.add(
          AwsHeaders.text(
              MessageHeaders.DEDUP_ID,
              "sqs "
                  + QueueAttributes.deduplicationPrefix(queue.definition())
                  + " "
                  + scope
                  + " "
                  + deduplicationId.get()));
    }
    if (!queue.isFifo() && delaySeconds.isPresent()) {
      // Without a delay, a clock that is ahead of the leader's must not cause one.
      long due = delaySeconds.getAsInt() == 0 ? 0 : nowMillis + 1_000L * delaySeconds.getAsInt();
      headers.add(AwsHeaders.text(MessageHeaders.DELIVER_AT, Long.toString(due)));
    }
    return new Message(
        "",
        queue.name(),
        group.map(text -> text.getBytes(UTF_8)).orElse(null),
        body,
        TraceHeaders.withConverted(headers));
  }

  /** A duplicate gets the id and sequence number of the first version. */
  ActionResult result(PublishResult.Position position) {
    ActionResult result =
        new ActionResult()
            .put("MessageId", position.messageId().isEmpty() ? id : position.messageId())
            .put("MD5OfMessageBody", AwsText.md5(body));
    if (!attributes.isEmpty()) {
      result.put("MD5OfMessageAttributes", attributes.md5());
    }
    if (!systemAttributes.isEmpty()) {
      result.put("MD5OfMessageSystemAttributes", systemAttributes.md5());
    }
    return queue.isFifo()
        ? result.put("SequenceNumber", FifoIds.sequenceNumber(position.offset()))
        : result;
  }

  private void check() {
    if (bytes() > queue.messageBytesMax()) {
      throw AwsException.invalid(
          "the message has %d bytes with its attributes, more than the queue's MaximumMessageSize of %d"
              .formatted(bytes(), queue.messageBytesMax()));
    }
    for (MessageAttribute each : systemAttributes.all()) {
      if (!each.name().equals(TRACE)
          || !each.dataType().equals("String")
          || each.value().length > TRACE_BYTES_MAX) {
        throw AwsException.invalid(
            "the only system attribute that can be sent is %s, a String of at most %d bytes"
                .formatted(TRACE, TRACE_BYTES_MAX));
      }
    }
    if (!queue.isFifo()) {
      if (deduplicationId.isPresent()) {
        throw AwsException.invalid("MessageDeduplicationId is valid only for FIFO queues");
      }
    } else if (delaySeconds.orElse(0) > 0) {
      throw AwsException.invalid(
          "a message for a FIFO queue cannot have DelaySeconds; set it on the queue");
    }
  }
}

package dev.funes.aws.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.ActionResult;
import dev.funes.aws.api.Arns;
import dev.funes.aws.api.AwsText;
import dev.funes.aws.api.CollectionShape;
import dev.funes.aws.message.AwsHeaders;
import dev.funes.aws.message.FifoIds;
import dev.funes.aws.message.MessageAttribute;
import dev.funes.aws.message.MessageAttributes;
import dev.funes.broker.DeathHistory;
import dev.funes.broker.DerivedMessageIds;
import dev.funes.broker.TraceContext;
import dev.funes.broker.TraceHeaders;
import dev.funes.gateway.Message;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.Receipt;
import dev.funes.record.MessageHeaders;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Shows records of any protocol as SQS messages, with only the attributes that a request names. */
final class MessageView {
  private static final int ID_LENGTH_MAX = 100;

  private final Set<String> systemNames = new HashSet<>();
  private final List<String> names;

  MessageView(ActionParams params) {
    systemNames.addAll(params.texts(SqsQueueActions.ATTRIBUTE_NAMES));
    systemNames.addAll(
        params.texts(
            CollectionShape.list("MessageSystemAttributeNames", "MessageSystemAttributeName")));
    names = params.texts(CollectionShape.list("MessageAttributeNames", "MessageAttributeName"));
  }

  ActionResult of(SqsQueue queue, Delivery delivery, long nowMillis) {
    Message message = Message.of(delivery.getRecord(), "");
    byte[] value = Objects.requireNonNullElse(message.value(), new byte[0]);
    Optional<String> text = AwsText.decode(value);
    String body = text.orElseGet(() -> Base64.getEncoder().encodeToString(value));
    ActionResult result =
        new ActionResult()
            .put("MessageId", id(queue, message, delivery.getReceipt()))
            .put("ReceiptHandle", ReceiptHandles.encode(delivery.getReceipt()))
            .put("MD5OfBody", AwsText.md5(text.isPresent() ? value : body.getBytes(UTF_8)))
            .put("Body", body);
    Map<String, String> system =
        systemNames.isEmpty() ? Map.of() : system(queue, delivery, message, nowMillis);
    if (!system.isEmpty()) {
      result.put(SqsQueueActions.ATTRIBUTES, system);
    }
    MessageAttributes attributes =
        names.isEmpty() ? MessageAttributes.NONE : attributes(message, text.isEmpty());
    if (!attributes.isEmpty()) {
      Map<String, ActionResult> values = new LinkedHashMap<>();
      for (MessageAttribute each : attributes.all()) {
        values.put(
            each.name(),
            new ActionResult()
                .put(each.isBinary() ? "BinaryValue" : "StringValue", each.text())
                .put("DataType", each.dataType()));
      }
      result.put("MD5OfMessageAttributes", attributes.md5()).put(NewMessage.ATTRIBUTES, values);
    }
    return result;
  }

  /** A record without an id gets one from its position, which is the same for every delivery. */
  private static String id(SqsQueue queue, Message message, Receipt receipt) {
    return AwsHeaders.find(message.headers(), MessageHeaders.MESSAGE_ID)
        .filter(id -> !id.isEmpty() && id.length() <= ID_LENGTH_MAX)
        .orElseGet(() ->
            DerivedMessageIds.inTopic(
                queue.definition().getTopicId(), receipt.getPartition(), receipt.getOffset()));
  }

  private Map<String, String> system(
      SqsQueue queue, Delivery delivery, Message message, long nowMillis) {
    long sentMillis =
        AwsHeaders.find(message.headers(), DeathHistory.SENT)
            .filter(text -> text.matches("[0-9]{1,18}"))
            .map(Long::parseLong)
            .orElse(Math.max(0, delivery.getRecord().getTimestampMillis()));
    Map<String, String> system = new TreeMap<>();
    system.put("SenderId", Arns.ACCOUNT);
    system.put("SentTimestamp", Long.toString(sentMillis));
    system.put("ApproximateReceiveCount", Integer.toString(delivery.getDeliveryCount()));
    system.put(
        "ApproximateFirstReceiveTimestamp",
        Long.toString(
            delivery.hasFirstDeliveryMillis() ? delivery.getFirstDeliveryMillis() : nowMillis));
    Optional.ofNullable(message.key())
        .flatMap(AwsText::decode)
        .ifPresent(group -> system.put("MessageGroupId", group));
    AwsHeaders.find(message.headers(), AwsHeaders.TRACE)
        .or(() -> TraceHeaders.read(message.headers()).map(TraceContext::xray))
        .ifPresent(trace -> system.put(NewMessage.TRACE, trace));
    DeathHistory.of(message.headers()).deaths().stream()
        .findFirst()
        .ifPresent(death ->
            system.put("DeadLetterQueueSourceArn", Arns.of(SqsService.NAME, death.queue())));
    if (queue.isFifo()) {
      system.put("SequenceNumber", FifoIds.sequenceNumber(delivery.getReceipt().getOffset()));
      AwsHeaders.find(message.headers(), AwsHeaders.DEDUPLICATION_ID)
          .ifPresent(id -> system.put("MessageDeduplicationId", id));
    }
    if (!systemNames.contains("All")) {
      system.keySet().retainAll(systemNames);
    }
    return system;
  }

  private MessageAttributes attributes(Message message, boolean isEncoded) {
    Map<String, MessageAttribute> all = new HashMap<>();
    AwsHeaders.attributes(message.headers()).all().forEach(each -> all.put(each.name(), each));
    if (isEncoded) {
      all.put(AwsHeaders.ENCODING, MessageAttribute.ofText(AwsHeaders.ENCODING, "base64"));
    }
    if (!message.exchange().isEmpty()
        && !message.routingKey().isEmpty()
        && AwsHeaders.find(message.headers(), AwsHeaders.GROUP_AS_KEY).isEmpty()
        && AwsText.firstForbidden(message.routingKey()) < 0) {
      all.putIfAbsent(
          MessageHeaders.ROUTING_KEY,
          MessageAttribute.ofText(MessageHeaders.ROUTING_KEY, message.routingKey()));
    }
    return new MessageAttributes(
        all.values().stream().filter(each -> isAsked(each.name())).toList());
  }

  private boolean isAsked(String name) {
    for (String asked : names) {
      if (asked.equals(name)
          || asked.equals("All")
          || asked.equals("*")
          || (asked.endsWith(".*") && name.regionMatches(0, asked, 0, asked.length() - 2))) {
        return true;
      }
    }
    return false;
  }
}

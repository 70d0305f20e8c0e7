package dev.funes.aws.sns;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.funes.aws.api.AwsText;
import dev.funes.aws.api.StrictUtf8;
import dev.funes.aws.message.AwsHeaders;
import dev.funes.aws.message.FifoIds;
import dev.funes.aws.message.MessageAttribute;
import dev.funes.broker.TraceContext;
import dev.funes.broker.TraceHeaders;
import dev.funes.gateway.FilterPolicy;
import dev.funes.gateway.Message;
import dev.funes.gateway.Notification;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Subscriber;
import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Renders a message, which any protocol may have published, in the forms that are needed. */
final class SnsNotification implements Notification {
  static final String ARRAY = "String.Array";

  private static final String TYPE = "Notification";

  /** The headers that queues act on, which an envelope keeps. */
  private static final Set<String> KEPT =
      Set.of(
          MessageHeaders.MESSAGE_ID,
          MessageHeaders.DEDUP_ID,
          MessageHeaders.DELIVER_AT,
          MessageHeaders.EXPIRES_AT,
          AwsHeaders.DEDUPLICATION_ID,
          AwsHeaders.GROUP_AS_KEY,
          AwsHeaders.TRACE);

  /** Beyond this size of a message's envelopes, the remaining queues share one without a link. */
  private static final int LINKED_BYTES_MAX = 8 << 20;

  private record Form(String protocol, boolean raw) {}

  private final Exchange topic;
  private final Message message;
  private final long timestampMillis;
  private final String id;
  private final Map<Form, Message> copies = new HashMap<>();
  private final Map<String, JsonNode> parsedBodies = new HashMap<>();
  private @Nullable JsonNode parsedAttributes;
  private long linkedBytes;

  SnsNotification(Exchange topic, Message message, long timestampMillis) {
    this.topic = topic;
    this.message = message;
    this.timestampMillis = timestampMillis;
    this.id = header(MessageHeaders.MESSAGE_ID).orElseGet(AwsText::newId);
  }

  @Override
  public JsonNode filtered(Subscriber subscriber) {
    if (subscriber.getFiltersBody()) {
      return parsedBodies.computeIfAbsent(
          SubscriptionAttributes.protocol(subscriber),
          protocol -> FilterPolicy.readBody(body(protocol)));
    }
    if (parsedAttributes == null) {
      ObjectNode values = JsonNodeFactory.instance.objectNode();
      attributes().stream()
          .filter(each -> !each.isBinary())
          .forEach(each -> values.set(each.name(), value(each)));
      parsedAttributes = values;
    }
    return parsedAttributes;
  }

  @Override
  public Message toQueue(Subscriber subscriber) {
    String protocol = SubscriptionAttributes.protocol(subscriber);
    if (!subscriber.getRaw()
        && subscriber.containsAttributes(SubscriptionAttributes.SERVICE_URL)
        && linkedBytes < LINKED_BYTES_MAX) {
      byte[] envelope = linkedEnvelope(subscriber);
      linkedBytes += envelope.length;
      return copy(false, envelope);
    }
    return copies.computeIfAbsent(
        new Form(protocol, subscriber.getRaw()),
        form ->
            copy(form.raw(), form.raw() ? body(protocol) : SnsEnvelopes.bytes(envelope(protocol))));
  }

  @Override
  public Post toUrl(Subscriber subscriber) {
    String protocol = SubscriptionAttributes.protocol(subscriber);
    Map<String, String> headers = SnsEnvelopes.httpHeaders(TYPE, id, topic, subscriber);
    TraceHeaders.read(message.headers()).map(TraceContext::w3c).ifPresent(headers::putAll);
    if (subscriber.getRaw()) {
      headers.put("x-amz-sns-rawdelivery", "true");
      return new Post(headers, body(protocol));
    }
    return new Post(headers, linkedEnvelope(subscriber));
  }

  private byte[] linkedEnvelope(Subscriber subscriber) {
    String link =
        SnsEnvelopes.link(
            subscriber,
            "Unsubscribe",
            "SubscriptionArn",
            SnsArns.subscription(topic.getName(), subscriber));
    return SnsEnvelopes.bytes(
        envelope(SubscriptionAttributes.protocol(subscriber)).put("UnsubscribeURL", link));
  }

  private Message copy(boolean raw, byte[] value) {
    List<Header> headers =
        message.headers().stream()
            .filter(each ->
                raw ? !each.name().startsWith(SnsPublication.BODY_FOR) : KEPT.contains(each.name()))
            .toList();
    List<Header> traced =
        TraceHeaders.read(message.headers())
            .map(context -> TraceHeaders.with(headers, context))
            .orElse(headers);
    return new Message(message.exchange(), message.routingKey(), message.key(), value, traced);
  }

  private ObjectNode envelope(String protocol) {
    ObjectNode envelope = SnsEnvelopes.start(TYPE, id, topic, timestampMillis);
    header(MessageHeaders.SEQUENCE)
        .filter(offset -> topic.getOrdered() && offset.matches("[0-9]{1,18}"))
        .ifPresent(offset ->
            envelope.put("SequenceNumber", FifoIds.sequenceNumber(Long.parseLong(offset))));
    header(SnsPublication.SUBJECT).ifPresent(subject -> envelope.put("Subject", subject));
    byte[] body = body(protocol);
    Optional<String> text = StrictUtf8.decode(body, body.length);
    List<MessageAttribute> attributes = new ArrayList<>(attributes());
    if (text.isEmpty()) {
      attributes.add(MessageAttribute.ofText(AwsHeaders.ENCODING, "base64"));
    }
    envelope.put("Message", text.orElseGet(() -> Base64.getEncoder().encodeToString(body)));
    for (MessageAttribute each : attributes) {
      envelope
          .withObjectProperty("MessageAttributes")
          .putObject(each.name())
          .put("Type", each.dataType())
          .put("Value", each.text());
    }
    return envelope;
  }

  private byte[] body(String protocol) {
    String name = SnsPublication.BODY_FOR + protocol;
    byte[] body = message.value();
    for (Header header : message.headers()) {
      if (header.name().equals(name)) {
        body = header.value();
      }
    }
    return body == null ? new byte[0] : body;
  }

  private List<MessageAttribute> attributes() {
    return AwsHeaders.attributes(message.headers()).all();
  }

  private Optional<String> header(String name) {
    return AwsHeaders.find(message.headers(), name);
  }

  private static JsonNode value(MessageAttribute attribute) {
    if (attribute.dataType().startsWith("Number")) {
      return DecimalNode.valueOf(new BigDecimal(attribute.text()));
    }
    return attribute.dataType().equals(ARRAY)
        ? FilterPolicy.read(attribute.value())
        : TextNode.valueOf(attribute.text());
  }
}

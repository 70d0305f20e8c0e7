package dev.funes.aws.sns;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Subscriber;
import java.net.URLEncoder;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** What the envelopes of notifications and confirmations have in common. They are not signed. */
final class SnsEnvelopes {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);
  private static final Pattern HEADER_VALUE = Pattern.compile("[!-~]*");
  private static final int HEADER_LENGTH_MAX = 512;

  private SnsEnvelopes() {}

  static ObjectNode start(String type, String messageId, Exchange topic, long timestampMillis) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("Type", type)
        .put("MessageId", messageId)
        .put("TopicArn", SnsArns.topic(topic.getName()))
        .put("Timestamp", TIME.format(Instant.ofEpochMilli(timestampMillis)));
  }

  static byte[] bytes(ObjectNode envelope) {
    return envelope.toString().getBytes(UTF_8);
  }

  static String link(Subscriber subscriber, String action, String parameter, String value) {
    return "%s/?Action=%s&Version=2010-03-31&%s=%s"
        .formatted(
            subscriber.getAttributesOrDefault(SubscriptionAttributes.SERVICE_URL, ""),
            action,
            parameter,
            URLEncoder.encode(value, UTF_8));
  }

  /** Returns a new map, to which the caller may add. */
  static Map<String, String> httpHeaders(
      String type, String messageId, Exchange topic, Subscriber subscriber) {
    Map<String, String> headers = new HashMap<>();
    headers.put("Content-Type", DeliveryPolicy.of(topic, subscriber).contentType());
    headers.put("x-amz-sns-message-type", type);
    headers.put("x-amz-sns-message-id", headerValue(messageId));
    headers.put("x-amz-sns-topic-arn", headerValue(SnsArns.topic(topic.getName())));
    if (!subscriber.getPending()) {
      headers.put(
          "x-amz-sns-subscription-arn",
          headerValue(SnsArns.subscription(topic.getName(), subscriber)));
    }
    return headers;
  }

  /** Other protocols allow any text in ids and names. */
  private static String headerValue(String text) {
    String start = text.substring(0, Math.min(text.length(), HEADER_LENGTH_MAX));
    return HEADER_VALUE.matcher(start).matches() ? start : URLEncoder.encode(start, UTF_8);
  }
}

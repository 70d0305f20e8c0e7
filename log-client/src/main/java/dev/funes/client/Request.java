package dev.funes.client;

import dev.funes.record.Header;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request, as passed to a {@link RequestHandler}.
 *
 * @param correlationId the id that links the reply to this request
 * @param replyTopic the topic to which the reply is written
 * @param consumed the request record and its location
 */
public record Request(String correlationId, String replyTopic, ConsumedRecord consumed) {
  /** Returns null if the record has no correlation id. */
  static @Nullable Request of(ConsumedRecord consumed) {
    List<Header> headers = consumed.record().headers();
    String id = RequestHeaders.text(headers, RequestHeaders.CORRELATION_ID);
    if (id == null) {
      return null;
    }
    String topic = RequestHeaders.text(headers, RequestHeaders.REPLY_TOPIC);
    return new Request(
        id, topic == null ? RequestHeaders.defaultReplyTopic(consumed.topic()) : topic, consumed);
  }

  /** Returns the request's key, or null if it has none. */
  public byte @Nullable [] key() {
    return consumed.record().key();
  }

  /** Returns the request's value, or null if it has none. */
  public byte @Nullable [] value() {
    return consumed.record().value();
  }

  /** Returns the request's headers, including those in {@link RequestHeaders}. */
  public List<Header> headers() {
    return consumed.record().headers();
  }
}

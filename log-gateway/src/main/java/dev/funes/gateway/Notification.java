package dev.funes.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.proto.v1.Subscriber;
import java.util.Map;

/** One message of an exchange, in the forms that its subscribers receive. Not thread-safe. */
public interface Notification {
  /** An HTTP POST. The body must not be modified. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Post(Map<String, String> headers, byte[] body) {}

  /** Returns what the subscriber's filter policy tests. */
  JsonNode filtered(Subscriber subscriber);

  /** Subscribers that receive the same content get the same instance. */
  Message toQueue(Subscriber subscriber);

  Post toUrl(Subscriber subscriber);
}

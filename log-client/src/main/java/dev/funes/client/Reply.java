package dev.funes.client;

import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A reply to a request, and its location in the reply topic.
 *
 * @param correlationId the correlation id of the request
 * @param topic the reply topic
 * @param partition the partition of the reply topic
 * @param record the reply record, whose key is the correlation id
 */
public record Reply(String correlationId, String topic, int partition, LogRecord record) {
  /** Returns null if the record has no correlation id. */
  static @Nullable Reply of(ConsumedRecord consumed) {
    String id = RequestHeaders.text(consumed.record().headers(), RequestHeaders.CORRELATION_ID);
    return id == null
        ? null
        : new Reply(id, consumed.topic(), consumed.partition(), consumed.record());
  }

  /** Returns true if the replier reported an error; see {@link #errorMessage}. */
  public boolean isError() {
    return RequestHeaders.ERROR.equals(
        RequestHeaders.text(record.headers(), RequestHeaders.REPLY_STATUS));
  }

  /** Returns the first line of the error, or an empty string if this is not an error reply. */
  public String errorMessage() {
    byte[] value = record.value();
    return isError() && value != null
        ? new String(value, StandardCharsets.UTF_8).lines().findFirst().orElse("")
        : "";
  }

  /** Returns the reply's value, or null if it has none. */
  public byte @Nullable [] value() {
    return record.value();
  }

  /** Returns the reply's headers. */
  public List<Header> headers() {
    return record.headers();
  }

  /** Returns the reply's offset in its partition. */
  public long offset() {
    return record.offset();
  }
}

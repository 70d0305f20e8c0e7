package dev.funes.http.web;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerException;
import java.util.Map;

/** Makes the broker's errors name the fields of this API instead of those of its messages. */
public final class ErrorFieldNames {
  private static final Map<String, String> EVERYWHERE =
      Map.ofEntries(
          Map.entry("partition_count", "partitionCount"),
          Map.entry("allow_data_loss", "allowDataLoss"),
          Map.entry("shift_by", "shiftBy"),
          Map.entry("history_id", "historyId"),
          Map.entry("timestamp_millis", "timeMillis"),
          Map.entry("node_id", "node"),
          Map.entry("resource_name", "resourceName"),
          Map.entry("transactional_id", "id"),
          Map.entry("id_prefix", "prefix"),
          Map.entry("undo_id", "historyId"),
          Map.entry("message_id", "messageId"),
          Map.entry("since_millis", "since"),
          Map.entry("lease_millis", "leaseMillis"),
          Map.entry("deliveries_max", "deliveriesMax"),
          Map.entry("ttl_millis", "ttlMillis"),
          Map.entry("delay_millis", "delayMillis"),
          Map.entry("length_max", "lengthMax"),
          Map.entry("length_bytes_max", "lengthBytesMax"),
          Map.entry("priority_max", "priorityMax"),
          Map.entry("ordered_by_key", "orderedByKey"),
          Map.entry("dead_letters.target", "deadLetters"),
          Map.entry("dead_letters.routing_key", "deadLetterRoutingKey"));

  private ErrorFieldNames() {}

  public static HttpRoute.Handler renamed(HttpRoute.Handler handler) {
    return renamed(Map.of(), handler);
  }

  /** Also replaces the fields that are keys of {@code names}, but not within messages. */
  public static HttpRoute.Handler renamed(Map<String, String> names, HttpRoute.Handler handler) {
    return request -> {
      try {
        return handler.handle(request);
      } catch (BrokerException e) {
        throw HttpProblem.of(rename(e.error(), names));
      }
    };
  }

  private static BrokerError rename(BrokerError error, Map<String, String> names) {
    // A message names its field first. A later word may be the name of a topic or a group.
    String first = error.message().split(" ", 2)[0];
    String field = EVERYWHERE.getOrDefault(error.field(), error.field());
    return new BrokerError(
        error.code(),
        EVERYWHERE.getOrDefault(first, first) + error.message().substring(first.length()),
        names.getOrDefault(field, field),
        error.limit(),
        error.retryAfterMillis(),
        error.leader(),
        error.records());
  }
}

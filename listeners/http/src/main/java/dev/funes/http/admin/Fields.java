package dev.funes.http.admin;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerException;
import dev.funes.http.web.Problem;
import dev.funes.http.web.Route;
import java.util.Map;

/** Makes the broker's errors name the fields of this API instead of those of its messages. */
final class Fields {
  private static final Map<String, String> EVERYWHERE =
      Map.of(
          "partition_count",
          "partitionCount",
          "shift_by",
          "shiftBy",
          "history_id",
          "historyId",
          "timestamp_millis",
          "timeMillis",
          "node_id",
          "node",
          "transactional_id",
          "id",
          "id_prefix",
          "prefix",
          "undo_id",
          "historyId");

  private Fields() {}

  static Route.Handler renamed(Route.Handler handler) {
    return renamed(Map.of(), handler);
  }

  /** Also replaces the fields that are keys of {@code names}, but not within messages. */
  static Route.Handler renamed(Map<String, String> names, Route.Handler handler) {
    return request -> {
      try {
        return handler.handle(request);
      } catch (BrokerException e) {
        throw Problem.of(rename(e.error(), names));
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
        error.leader());
  }
}

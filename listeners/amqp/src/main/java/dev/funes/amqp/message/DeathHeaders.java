package dev.funes.amqp.message;

import dev.funes.amqp.wire.FieldValue;
import dev.funes.broker.DeathHistory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Shows the dead-letter history of a message in RabbitMQ's headers. */
final class DeathHeaders {
  private static final String DEATH = "x-death";

  private DeathHeaders() {}

  /**
   * Adds the history to the headers. A client that publishes a message again may include the
   * headers that it received. Their counts continue, but only the recorded history affects routing.
   */
  static void add(DeathHistory history, Map<String, FieldValue> headers) {
    List<FieldValue> published = headers.getOrDefault(DEATH, FieldValue.VOID).asArray();
    Map<List<FieldValue>, FieldValue> earlier = new LinkedHashMap<>();
    published.forEach(entry -> earlier.putIfAbsent(identity(entry.asTable()), entry));
    List<FieldValue> entries = new ArrayList<>();
    for (DeathHistory.Death death : history.deaths()) {
      Map<String, FieldValue> entry = entry(death);
      FieldValue same = earlier.remove(identity(entry));
      FieldValue count = same == null ? null : same.asTable().get("count");
      if (count != null && count.isInteger()) {
        entry.put("count", FieldValue.of(death.count() + count.asLong()));
      }
      entries.add(FieldValue.table(entry));
    }
    entries.addAll(earlier.values());
    headers.put(DEATH, FieldValue.array(entries));
    history.firstHeaders().forEach((name, text) -> headers.putIfAbsent(name, FieldValue.of(text)));
    history.lastHeaders().forEach((name, text) -> headers.put(name, FieldValue.of(text)));
  }

  private static List<FieldValue> identity(Map<String, FieldValue> entry) {
    return List.of(
        entry.getOrDefault("queue", FieldValue.VOID),
        entry.getOrDefault("reason", FieldValue.VOID));
  }

  private static Map<String, FieldValue> entry(DeathHistory.Death death) {
    Map<String, FieldValue> entry = new LinkedHashMap<>();
    entry.put("count", FieldValue.of(death.count()));
    entry.put("reason", FieldValue.of(death.reason()));
    entry.put("queue", FieldValue.of(death.queue()));
    entry.put("time", FieldValue.number('T', death.timeMillis() / 1000));
    entry.put("exchange", FieldValue.of(death.exchange()));
    entry.put(
        "routing-keys",
        FieldValue.array(death.routingKeys().stream().map(FieldValue::of).toList()));
    if (death.originalExpiration() != null) {
      entry.put("original-expiration", FieldValue.of(death.originalExpiration()));
    }
    return entry;
  }
}

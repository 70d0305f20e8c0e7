package dev.funes.amqp.message;

import dev.funes.amqp.wire.Field;
import dev.funes.gateway.forward.DeathHistory;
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
  static void add(DeathHistory history, Map<String, Field> headers) {
    List<Field> published = headers.getOrDefault(DEATH, Field.VOID).asArray();
    Map<List<Field>, Field> earlier = new LinkedHashMap<>();
    published.forEach(entry -> earlier.putIfAbsent(identity(entry.asTable()), entry));
    List<Field> entries = new ArrayList<>();
    for (DeathHistory.Death death : history.deaths()) {
      Map<String, Field> entry = entry(death);
      Field same = earlier.remove(identity(entry));
      Field count = same == null ? null : same.asTable().get("count");
      if (count != null && count.isInteger()) {
        entry.put("count", Field.of(death.count() + count.asLong()));
      }
      entries.add(Field.table(entry));
    }
    entries.addAll(earlier.values());
    headers.put(DEATH, Field.array(entries));
    DeathHistory.Death first = history.first();
    if (first != null) {
      headers.putIfAbsent("x-first-death-exchange", Field.of(first.exchange()));
      headers.putIfAbsent("x-first-death-queue", Field.of(first.queue()));
      headers.putIfAbsent("x-first-death-reason", Field.of(first.reason()));
    }
  }

  private static List<Field> identity(Map<String, Field> entry) {
    return List.of(
        entry.getOrDefault("queue", Field.VOID), entry.getOrDefault("reason", Field.VOID));
  }

  private static Map<String, Field> entry(DeathHistory.Death death) {
    Map<String, Field> entry = new LinkedHashMap<>();
    entry.put("count", Field.of(death.count()));
    entry.put("reason", Field.of(death.reason()));
    entry.put("queue", Field.of(death.queue()));
    entry.put("time", Field.number('T', death.timeMillis() / 1000));
    entry.put("exchange", Field.of(death.exchange()));
    entry.put("routing-keys", Field.array(death.routingKeys().stream().map(Field::of).toList()));
    if (death.originalExpiration() != null) {
      entry.put("original-expiration", Field.of(death.originalExpiration()));
    }
    return entry;
  }
}

package dev.funes.amqp.channel;

import dev.funes.amqp.wire.AmqpProperty;
import dev.funes.amqp.wire.FieldValue;
import dev.funes.amqp.wire.ReplyCode;
import dev.funes.broker.exchange.RabbitClientQueues;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the messages of a RabbitMQ shovel that moves a queue to Funes.
 *
 * <p>A shovel can keep a message's exchange and routing key or address a queue, but not both. It
 * does name itself and its source queue in a header, so a shovel with a reserved name keeps the
 * former, and Funes takes the queue from that header.
 */
final class CutoverShovel {
  private static final String HEADER = "x-shovelled";
  private static final String NAME_PREFIX = "funes-cutover";

  private CutoverShovel() {}

  /**
   * Returns the queue that the message comes from, and removes the shovel's entry from the headers.
   * Returns null, and changes nothing, unless the last shovel of the message was a cutover shovel.
   */
  static @Nullable String takeQueue(Map<AmqpProperty, FieldValue> properties) {
    Map<String, FieldValue> headers =
        properties.getOrDefault(AmqpProperty.HEADERS, FieldValue.VOID).asTable();
    List<FieldValue> shovels = headers.getOrDefault(HEADER, FieldValue.VOID).asArray();
    Map<String, FieldValue> last = shovels.isEmpty() ? Map.of() : shovels.getFirst().asTable();
    if (!last.getOrDefault("shovel-name", FieldValue.VOID).asString().startsWith(NAME_PREFIX)) {
      return null;
    }
    FieldValue queue = last.getOrDefault("src-queue", FieldValue.VOID);
    if (!queue.isString() || last.keySet().stream().anyMatch(CutoverShovel::namesDestination)) {
      throw ReplyCode.PRECONDITION_FAILED.error(
          "a shovel whose name starts with '%s' must have a src-queue, and no dest-queue, dest-exchange or dest-exchange-key"
              .formatted(NAME_PREFIX));
    }
    if (RabbitClientQueues.contains(queue.asString())) {
      throw ReplyCode.PRECONDITION_FAILED.error(
          "queue '%s' belongs to one client, which would not read it here; let the client receive its messages from RabbitMQ"
              .formatted(queue.asString()));
    }
    Map<String, FieldValue> original = new LinkedHashMap<>(headers);
    if (shovels.size() == 1) {
      original.remove(HEADER);
    } else {
      original.put(HEADER, FieldValue.array(shovels.subList(1, shovels.size())));
    }
    if (original.isEmpty()) {
      properties.remove(AmqpProperty.HEADERS);
    } else {
      properties.put(AmqpProperty.HEADERS, FieldValue.table(original));
    }
    return queue.asString();
  }

  private static boolean namesDestination(String key) {
    return key.equals("dest-queue") || key.startsWith("dest-exchange");
  }
}

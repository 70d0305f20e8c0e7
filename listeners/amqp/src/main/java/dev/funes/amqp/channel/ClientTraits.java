package dev.funes.amqp.channel;

import dev.funes.amqp.wire.FieldValue;
import java.util.Map;

/**
 * What a client's properties say about the behavior that it expects.
 *
 * @param acceptsCancel true if the server may send {@code basic.cancel}
 * @param acceptsBlocked true if the server may send {@code connection.blocked}
 * @param channelPrefetch true if {@code basic.qos} always limits the whole channel
 */
public record ClientTraits(boolean acceptsCancel, boolean acceptsBlocked, boolean channelPrefetch) {
  public static ClientTraits of(Map<String, FieldValue> properties) {
    Map<String, FieldValue> capabilities =
        properties.getOrDefault("capabilities", FieldValue.VOID).asTable();
    // Celery sets the flag "global" only for a product named RabbitMQ. From any other it expects
    // what the specification says, and stalls on scheduled tasks if it cannot raise its prefetch.
    boolean usedByCelery = FieldValue.of("py-amqp").equals(properties.get("product"));
    return new ClientTraits(
        capabilities.getOrDefault("consumer_cancel_notify", FieldValue.VOID).isTrue(),
        capabilities.getOrDefault("connection.blocked", FieldValue.VOID).isTrue(),
        usedByCelery);
  }
}

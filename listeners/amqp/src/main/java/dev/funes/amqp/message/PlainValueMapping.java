package dev.funes.amqp.message;

import dev.funes.amqp.wire.AmqpException;
import dev.funes.amqp.wire.AmqpFrame;
import dev.funes.amqp.wire.AmqpProperty;
import dev.funes.amqp.wire.ContentHeader;
import dev.funes.amqp.wire.FieldValue;
import dev.funes.amqp.wire.WireWriter;
import dev.funes.gateway.AmqpMapping;
import dev.funes.gateway.EarlierDeliveries;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.Message;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Implements {@link AmqpMapping} with the conversions of this listener. Thread-safe. */
public final class PlainValueMapping implements AmqpMapping {
  private static final int FRAME_BYTES_MAX = 128 << 10;

  @Override
  public Publication publication(
      String exchange, String routingKey, Map<String, Object> properties, byte[] body) {
    Map<AmqpProperty, FieldValue> fields = new EnumMap<>(AmqpProperty.class);
    for (AmqpProperty property : AmqpProperty.values()) {
      Object value = properties.get(name(property));
      if (value != null) {
        fields.put(property, property(property, value));
      }
    }
    byte[] frame = new ContentHeader(body.length, fields).write().toBytes();
    GatewayLimits.require(
        "the bytes of the properties", frame.length, FRAME_BYTES_MAX - AmqpFrame.OVERHEAD_BYTES);
    try {
      // Reading the frame applies the limits of the protocol.
      var inbound =
          InboundAmqpMessage.of(exchange, routingKey, ContentHeader.read(frame).properties(), body);
      return new Publication(inbound.message(), inbound.moreRoutingKeys());
    } catch (AmqpException e) {
      throw new GatewayException(GatewayException.Kind.INVALID, String.valueOf(e.getMessage()));
    }
  }

  @Override
  public Map<String, Object> properties(
      Message message, EarlierDeliveries earlier, long nowMillis) {
    byte[] frame =
        OutboundAmqpMessage.header(message, earlier, FRAME_BYTES_MAX, nowMillis).toBytes();
    Map<String, Object> properties = new LinkedHashMap<>();
    ContentHeader.read(frame)
        .properties()
        .forEach((property, field) ->
            properties.put(name(property), Objects.requireNonNull(FieldText.value(field))));
    return properties;
  }

  private static FieldValue property(AmqpProperty property, Object value) {
    FieldValue field = field(value);
    char type = property.type();
    if (type == 'F') {
      require(field.type() == type, property, "an object");
    } else if (type == 'S') {
      require(
          field.type() == type && field.value().length <= WireWriter.SHORT_BYTES_MAX,
          property,
          "a string of at most 255 bytes");
    } else {
      long max = type == 'B' ? 255 : Long.MAX_VALUE;
      require(
          field.isInteger() && field.asLong() >= 0 && field.asLong() <= max,
          property,
          "an integer from 0 to " + max);
      return FieldValue.number(type, field.asLong());
    }
    return field;
  }

  private static FieldValue field(@Nullable Object value) {
    return switch (value) {
      case null -> FieldValue.VOID;
      case Boolean flag -> FieldValue.of(flag);
      case Long integer -> FieldValue.of(integer);
      case Number number -> FieldValue.number('d', Double.doubleToLongBits(number.doubleValue()));
      case List<?> list -> FieldValue.array(list.stream().map(PlainValueMapping::field).toList());
      case Map<?, ?> map -> {
        Map<String, FieldValue> table = new LinkedHashMap<>();
        map.forEach((name, each) -> table.put(String.valueOf(name), field(each)));
        table.keySet().forEach(name -> GatewayLimits.requireKey("a header name", name));
        yield FieldValue.table(table);
      }
      default -> FieldValue.of(value.toString());
    };
  }

  private static String name(AmqpProperty property) {
    return property.label().replace('-', '_');
  }

  private static void require(boolean isValid, AmqpProperty property, String expected) {
    if (!isValid) {
      throw new GatewayException(
          GatewayException.Kind.INVALID, "the property " + name(property) + " must be " + expected);
    }
  }
}

package dev.funes.amqp.message;

import dev.funes.amqp.wire.AmqpException;
import dev.funes.amqp.wire.AmqpProperty;
import dev.funes.amqp.wire.FieldValue;
import dev.funes.amqp.wire.ReplyCode;
import dev.funes.gateway.AmqpHeader;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.gateway.MessageTimes;
import dev.funes.gateway.RoutingKeys;
import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A message from an AMQP client, in the form that the gateway stores.
 *
 * @param moreRoutingKeys the keys in the headers {@code CC} and {@code BCC}
 */
public record InboundAmqpMessage(Message message, List<String> moreRoutingKeys) {
  /** Throws an {@link AmqpException} if a property or header is invalid. */
  public static InboundAmqpMessage of(
      String exchange, String routingKey, Map<AmqpProperty, FieldValue> properties, byte[] body) {
    List<Header> headers = new ArrayList<>();
    AmqpHeader.Builder notes = new AmqpHeader.Builder();
    properties.forEach((property, field) -> addProperty(property, field, headers, notes));
    Map<String, FieldValue> table =
        properties.getOrDefault(AmqpProperty.HEADERS, FieldValue.VOID).asTable();
    byte[] key = null;
    for (Map.Entry<String, FieldValue> entry : table.entrySet()) {
      String name = entry.getKey();
      if (name.equals(HeaderNames.BCC)) {
        continue;
      }
      FieldValue field = entry.getValue();
      byte[] plain = FieldText.plain(field);
      if (name.equals(MessageHeaders.KEY)) {
        key = plain;
      } else if (name.startsWith(MessageHeaders.RESERVED_PREFIX)) {
        throw invalid("the header '" + name + "' has the reserved prefix 'funes-'");
      } else {
        headers.add(new Header(name, plain));
      }
      // The hint also tells a header named content-type from the property.
      if (field.type() != 'S' || name.equals(MessageHeaders.CONTENT_TYPE)) {
        notes.hint(name, FieldText.hint(field, plain));
      }
    }
    notes.addTo(headers);
    List<String> moreKeys = addRoutingKeys(table, headers);
    return new InboundAmqpMessage(new Message(exchange, routingKey, key, body, headers), moreKeys);
  }

  /** See {@link MessageTimes#start}. Throws an {@link AmqpException} if a time is invalid. */
  public InboundAmqpMessage startedAt(long now, boolean delays) {
    try {
      return new InboundAmqpMessage(MessageTimes.start(message, delays, now), moreRoutingKeys);
    } catch (GatewayException e) {
      throw invalid(e.getMessage());
    }
  }

  private static void addProperty(
      AmqpProperty property, FieldValue field, List<Header> headers, AmqpHeader.Builder notes) {
    String header = HeaderNames.OF_PROPERTIES.get(property);
    if (header != null) {
      headers.add(new Header(header, field.value()));
    } else if (property != AmqpProperty.HEADERS) {
      notes.property(property.label(), Objects.requireNonNull(FieldText.plain(field)));
    } else if (field.value().length == 0) {
      notes.property(property.label(), field.value());
    }
  }

  private static List<String> addRoutingKeys(Map<String, FieldValue> table, List<Header> headers) {
    List<String> keys = new ArrayList<>();
    for (String name : List.of(HeaderNames.CC, HeaderNames.BCC)) {
      FieldValue field = table.get(name);
      if (field == null) {
        continue;
      }
      if (field.type() != 'A') {
        throw invalid("invalid message: the header '" + name + "' must be an array of strings");
      }
      String header = name.equals(HeaderNames.CC) ? RoutingKeys.CC : RoutingKeys.BCC;
      for (FieldValue key : field.asArray()) {
        if (key.isString()) {
          keys.add(key.asString());
          headers.add(new Header(header, key.value()));
        }
      }
    }
    return keys;
  }

  private static AmqpException invalid(String detail) {
    return ReplyCode.PRECONDITION_FAILED.error(detail);
  }
}

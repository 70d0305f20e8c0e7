package dev.funes.amqp.v1.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.amqp.message.OutboundAmqpMessage;
import dev.funes.amqp.wire.AmqpProperty;
import dev.funes.amqp.wire.FieldValue;
import dev.funes.broker.DeathHistory;
import dev.funes.gateway.AmqpHeader;
import dev.funes.gateway.EarlierDeliveries;
import dev.funes.gateway.Message;
import dev.funes.gateway.MessageTimes;
import dev.funes.record.MessageHeaders;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBuffer;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.jspecify.annotations.Nullable;

/**
 * A message, which any protocol may have written, as an AMQP 1.0 client gets it. No record makes it
 * fail. An {@linkplain ExactValues exact value} applies only while it agrees with the header that
 * other protocols see, because a producer may have copied the record and changed that header.
 */
public final class OutboundMessage {
  private static final long TTL_MILLIS_MAX = 0xffff_ffffL;

  private final Message message;
  private final int deliveries;
  private final ExactValues exact;
  private final Map<AmqpProperty, FieldValue> properties;
  private final Map<String, FieldValue> table;
  private final Map<PropertyField, EncodedValue> fields = new EnumMap<>(PropertyField.class);
  private final Map<String, EncodedValue> annotations = new LinkedHashMap<>();
  private final Map<String, EncodedValue> application = new LinkedHashMap<>();

  private OutboundMessage(Message message, int deliveries, long now) {
    this.deliveries = deliveries;
    OutboundAmqpMessage basic = OutboundAmqpMessage.of(message, now);
    this.message = message;
    exact = ExactValues.of(message.headers());
    properties = basic.properties();
    table = basic.table();
    PropertyField.ALL.forEach(this::restoreField);
    restoreGroup();
    table.forEach(this::restoreHeader);
    restoreOtherValues();
  }

  /** Returns the fields of a message, for a filter. */
  public static OutboundMessage of(Message message) {
    return of(message, 0);
  }

  /** Like the other method, for a message that may have been delivered before. */
  public static OutboundMessage of(Message message, int deliveries) {
    return new OutboundMessage(message, deliveries, 0);
  }

  /** Returns the payload of a transfer. */
  public static ProtonBuffer encode(
      Message message, EarlierDeliveries earlier, Map<String, Object> moreAnnotations, long now) {
    OutboundMessage outbound = new OutboundMessage(message, earlier.all(), now);
    DeathAnnotations.add(DeathHistory.of(message.headers()), outbound.annotations);
    outbound.annotations.put(AnnotationNames.EXCHANGE, EncodedValue.of(message.exchange()));
    outbound.annotations.put(AnnotationNames.ROUTING_KEY, EncodedValue.of(message.routingKey()));
    moreAnnotations.forEach(
        (name, value) -> outbound.annotations.put(name, EncodedValue.of(value)));
    return outbound.write(earlier);
  }

  public int deliveries() {
    return deliveries;
  }

  public boolean isDurable() {
    FieldValue mode = properties.get(AmqpProperty.DELIVERY_MODE);
    return mode != null && mode.asLong() == 2;
  }

  public int priority() {
    FieldValue priority = properties.get(AmqpProperty.PRIORITY);
    return priority == null ? Header.DEFAULT_PRIORITY : (int) priority.asLong();
  }

  /** Returns a value of protonj2's types, in which a timestamp is a long. */
  public @Nullable Object field(PropertyField name) {
    return scalar(fields.get(name));
  }

  /** Returns null unless the property has a simple value. */
  public @Nullable Object applicationProperty(String name) {
    return scalar(application.get(name));
  }

  /** False for a record that was written straight to its topic, where headers are only bytes. */
  public boolean hasTypedHeaders() {
    return message.isRouted() || MessageHeaders.value(message.headers(), AmqpHeader.HEADER) != null;
  }

  /** True if an SQS or SNS client gave the header the type Number. */
  public boolean isDeclaredNumber(String name) {
    byte[] types = MessageHeaders.value(message.headers(), Message.AWS_TYPES);
    return types != null
        && new String(types, UTF_8).lines().anyMatch(line -> line.startsWith(name + "=Number"));
  }

  /** Returns null unless the annotation has a simple value. */
  public @Nullable Object annotation(String name) {
    return scalar(annotations.get(name));
  }

  private static @Nullable Object scalar(@Nullable EncodedValue value) {
    return value != null && value.isScalar() ? value.decode() : null;
  }

  private void restoreField(PropertyField name) {
    FieldValue field = properties.get(name.counterpart());
    EncodedValue value = exact.properties().get(name);
    if (value == null || !Objects.equals(name.toField(value), field)) {
      value = name.toValue(field);
    } else if (name.isId()
        && field == null
        && !exact.applicationProperties().containsKey(name.overflowHeader())) {
      table.remove(name.overflowHeader());
    }
    // A dead letter no longer expires. JMS clients would discard one that kept this field.
    boolean hasEnded =
        name == PropertyField.ABSOLUTE_EXPIRY_TIME
            && !properties.containsKey(AmqpProperty.EXPIRATION);
    if (!value.isNull() && !hasEnded) {
      fields.put(name, value);
    }
  }

  /** The record's key is the group, unless the message has another one or the key is binary. */
  private void restoreGroup() {
    if (!exact.applicationProperties().containsKey(MessageHeaders.KEY)) {
      EncodedValue key = PropertyField.GROUP_ID.toValue(table.get(MessageHeaders.KEY));
      if (!key.isNull() && fields.computeIfAbsent(PropertyField.GROUP_ID, _ -> key).isSameAs(key)) {
        table.remove(MessageHeaders.KEY);
      }
    }
  }

  private void restoreHeader(String name, FieldValue field) {
    EncodedValue property =
        AnnotationNames.isHeader(name) ? exact.applicationProperties().get(name) : null;
    String annotation = AnnotationNames.ofHeader(name);
    if (property == null && annotation != null) {
      annotations.put(annotation, restore(field, exact.annotations().get(annotation)));
    } else if (property != null || (field.type() != 'A' && field.type() != 'F')) {
      application.put(name, restore(field, property));
    }
  }

  private static EncodedValue restore(FieldValue field, @Nullable EncodedValue exact) {
    return exact != null && FieldConversion.toField(exact).equals(field)
        ? exact
        : FieldConversion.toValue(field);
  }

  /** Restores the values that have no header. */
  private void restoreOtherValues() {
    FieldValue type = properties.get(AmqpProperty.TYPE);
    if (type != null && !isMarkedEncoded()) {
      annotations.put(AnnotationNames.BASIC_TYPE, EncodedValue.of(type.asString()));
    }
    exact
        .applicationProperties()
        .forEach((name, value) -> {
          if (!AnnotationNames.isHeader(name)) {
            application.put(name, value);
          }
        });
    exact
        .annotations()
        .forEach((name, value) -> {
          if (EncodedValue.isSymbol(name)
              && (AnnotationNames.toHeader(name) == null || application.containsKey(name))) {
            annotations.put(name, value);
          }
        });
  }

  private boolean isMarkedEncoded() {
    FieldValue type = properties.get(AmqpProperty.TYPE);
    return type != null && type.asString().equals(MessageBody.ENCODED_TYPE);
  }

  private ProtonBuffer write(EarlierDeliveries earlier) {
    byte[] header = AmqpTypes.encode(header(earlier));
    EncodedValue annotationMap = EncodedValue.map(annotations, EncodedValue::symbol);
    EncodedValue fieldList = PropertyField.write(fields);
    EncodedValue applicationMap =
        application.isEmpty() ? EncodedValue.NULL : EncodedValue.map(application, EncodedValue::of);
    MessageBody body = MessageBody.stored(message.value(), exact.bodyShape(), isMarkedEncoded());
    int sectionBytes =
        annotationMap.size()
            + fieldList.size()
            + applicationMap.size()
            + exact.footer().size()
            + 4 * SectionKind.DESCRIPTOR_BYTES;

    ProtonBuffer out =
        new ProtonByteArrayBuffer(header.length + sectionBytes + body.encodedBytesMax());
    out.writeBytes(header);
    writeSection(SectionKind.MESSAGE_ANNOTATIONS, annotationMap, out);
    writeSection(SectionKind.PROPERTIES, fieldList, out);
    writeSection(SectionKind.APPLICATION_PROPERTIES, applicationMap, out);
    body.writeTo(out);
    writeSection(SectionKind.FOOTER, exact.footer(), out);
    return out;
  }

  private static void writeSection(SectionKind kind, EncodedValue content, ProtonBuffer out) {
    if (!content.isNull()) {
      content.writeTo(kind.writeDescriptor(out));
    }
  }

  private Header header(EarlierDeliveries earlier) {
    Header header = new Header().setDurable(isDurable()).setFirstAcquirer(earlier.all() == 0);
    header.setDeliveryCount(earlier.failed().orElse(earlier.all()));
    if (properties.containsKey(AmqpProperty.PRIORITY)) {
      header.setPriority((byte) priority());
    }
    FieldValue expiration = properties.get(AmqpProperty.EXPIRATION);
    if (expiration != null) {
      long ttl = MessageTimes.millisLeft(expiration.value(), 0).orElse(Long.MAX_VALUE);
      if (ttl <= TTL_MILLIS_MAX) {
        header.setTimeToLive(ttl);
      }
    }
    return header;
  }
}

package dev.funes.amqp.wire;

import java.util.EnumMap;
import java.util.Map;

/** The frame that precedes the body of a message. */
public record ContentHeader(long bodyBytes, Map<AmqpProperty, FieldValue> properties) {
  private static final int BASIC_CLASS = 60;
  private static final int UNDEFINED_FLAGS = 0b11;
  private static final AmqpProperty[] PROPERTIES = AmqpProperty.values();

  /** Reads and validates the payload of a header frame. */
  public static ContentHeader read(byte[] payload) {
    WireReader in = new WireReader(payload);
    int classId = in.uint16();
    if (classId != BASIC_CLASS) {
      throw ReplyCode.UNEXPECTED_FRAME.error(
          "expected content header for class 60, got one for class " + classId + " instead");
    }
    var _ = in.uint16(); // The weight is unused.
    long bodyBytes = in.int64();
    int flags = in.uint16();
    if (bodyBytes < 0 || (flags & UNDEFINED_FLAGS) != 0) {
      throw ReplyCode.FRAME_ERROR.error("a content header has an invalid size or property flag");
    }
    Map<AmqpProperty, FieldValue> properties = new EnumMap<>(AmqpProperty.class);
    for (AmqpProperty property : PROPERTIES) {
      if ((flags & property.flag()) != 0) {
        char type = property.type();
        byte[] value =
            switch (type) {
              case 'S' -> in.shortBytes();
              case 'F' -> FieldValue.table(in.table()).value();
              default -> in.bytes(FieldValue.width(type));
            };
        properties.put(property, new FieldValue(type, value));
      }
    }
    return new ContentHeader(bodyBytes, properties);
  }

  public WireWriter write() {
    int flags = 0;
    for (AmqpProperty property : properties.keySet()) {
      flags |= property.flag();
    }
    WireWriter out = new WireWriter().uint16(BASIC_CLASS).uint16(0).int64(bodyBytes).uint16(flags);
    for (AmqpProperty property : PROPERTIES) {
      FieldValue field = properties.get(property);
      if (field != null) {
        switch (property.type()) {
          case 'S' -> out.uint8(field.value().length).bytes(field.value());
          case 'F' -> out.longBytes(field.value());
          default -> out.bytes(field.value());
        }
      }
    }
    return out;
  }
}

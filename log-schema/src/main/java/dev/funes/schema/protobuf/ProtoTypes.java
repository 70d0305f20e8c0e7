package dev.funes.schema.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.funes.schema.ValueType;
import dev.funes.schema.ValueType.Scalar;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Derives the {@link ValueType} of one Protobuf message, as {@link ProtoResolver} renders it. */
final class ProtoTypes {
  private final Set<Descriptor> enclosing = new HashSet<>();
  private int parts;

  ValueType of(Descriptor message) {
    if (parts > ValueType.PARTS_MAX
        || enclosing.size() > ValueType.DEPTH_MAX
        || ProtoWellKnown.isDecimal(message)
        || !enclosing.add(message)) {
      return Scalar.ANY;
    }
    ValueType type =
        switch (ProtoWellKnown.form(message)) {
          case ONLY_FIELD -> field(message.getFields().getFirst());
          case VALUE, ANY -> Scalar.ANY;
          case TIMESTAMP -> Scalar.TIMESTAMP_TEXT;
          case DURATION -> Scalar.DURATION_TEXT;
          case ORDINARY -> {
            Map<String, ValueType> fields = new LinkedHashMap<>();
            message.getFields().forEach(field -> fields.put(field.getName(), field(field)));
            yield new ValueType.Struct(fields);
          }
        };
    enclosing.remove(message);
    return type;
  }

  private ValueType field(FieldDescriptor field) {
    parts++;
    if (field.isMapField()) {
      return new ValueType.MapOf(field(field.getMessageType().getFields().get(1)));
    }
    ValueType item =
        field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
            ? of(field.getMessageType())
            : ofScalar(field);
    return field.isRepeated() ? new ValueType.ListOf(item) : item;
  }

  static Scalar ofScalar(FieldDescriptor field) {
    return switch (field.getType()) {
      case MESSAGE, GROUP -> Scalar.ANY;
      case INT32, SINT32, SFIXED32 -> Scalar.INT32;
      case INT64, SINT64, SFIXED64 -> Scalar.INT64;
      case UINT32, FIXED32 -> Scalar.UINT32;
      case UINT64, FIXED64 -> Scalar.UINT64;
      case FLOAT -> Scalar.FLOAT;
      case DOUBLE -> Scalar.DOUBLE;
      case BOOL -> Scalar.BOOLEAN;
      case BYTES -> Scalar.BYTES;
      case STRING, ENUM -> Scalar.STRING;
    };
  }
}

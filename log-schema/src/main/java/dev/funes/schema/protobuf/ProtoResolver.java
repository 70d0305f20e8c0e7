package dev.funes.schema.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import dev.funes.schema.Resolution;
import dev.funes.schema.SchemaLimits;
import dev.funes.schema.ValueType;
import dev.funes.schema.ValueType.Scalar;
import dev.funes.schema.common.WorkBudget;
import dev.funes.schema.protobuf.ProtoReader.Fields;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds the tree of one message through another version of its type, by field numbers. Unlike a
 * generated class, it does not truncate a number or a list to a narrower field.
 */
final class ProtoResolver {
  private final WorkBudget budget;
  private final Resolution resolution;
  private final ProtoTree plain;

  ProtoResolver(WorkBudget budget, Resolution resolution, PackedTypes types) {
    this.budget = budget;
    this.resolution = resolution;
    this.plain = new ProtoTree(budget, types, /* keepsPacked= */ true);
  }

  @Nullable Object message(Descriptor reader, Fields message, int depth) {
    return switch (ProtoWellKnown.form(message.type)) {
      case ORDINARY -> object(reader, message, depth);
      case ONLY_FIELD -> {
        FieldDescriptor only = message.type.getFields().getFirst();
        yield field(only, only, message, depth);
      }
      case VALUE, ANY -> plain.render(message, depth);
      case TIMESTAMP -> resolution.node(Scalar.TIMESTAMP_TEXT, plain.render(message, depth));
      case DURATION -> resolution.node(Scalar.DURATION_TEXT, plain.render(message, depth));
    };
  }

  private Object object(Descriptor reader, Fields message, int depth) {
    Map<String, @Nullable Object> object = new LinkedHashMap<>();
    for (FieldDescriptor field : reader.getFields()) {
      budget.spend(1);
      FieldDescriptor written =
          Objects.requireNonNullElse(message.type.findFieldByNumber(field.getNumber()), field);
      if (!field.hasPresence() || !message.of(written).isEmpty()) {
        object.put(
            field.getName(),
            field(field, message.of(written).isEmpty() ? field : written, message, depth + 1));
      }
    }
    if (reader.equals(message.type)) {
      return object;
    }
    for (FieldDescriptor written : message.type.getFields()) {
      budget.spend(1);
      String name = written.getName();
      if (reader.findFieldByName(name) == null
          && (!written.hasPresence() || !message.of(written).isEmpty())
          && (reader.findFieldByNumber(written.getNumber()) == null
              || resolution.mentions().test(name))) {
        object.put(name, field(written, written, message, depth + 1));
      }
    }
    return object;
  }

  private @Nullable Object field(
      FieldDescriptor reader, FieldDescriptor written, Fields message, int depth) {
    budget.item(depth);
    if (written.isMapField()) {
      List<FieldDescriptor> parts = written.getMessageType().getFields();
      FieldDescriptor values =
          (reader.isMapField() ? reader : written).getMessageType().getFields().get(1);
      Map<String, @Nullable Object> map = new LinkedHashMap<>();
      for (Object each : message.of(written)) {
        Fields entry = (Fields) each;
        map.put(
            String.valueOf(plain.value(parts.get(0), ProtoTree.single(entry, parts.get(0)), depth)),
            field(values, parts.get(1), entry, depth + 1));
      }
      return resolution.node(new ValueType.MapOf(Scalar.ANY), map);
    }
    if (reader.isRepeated() || message.of(written).size() > 1) {
      List<@Nullable Object> items = new ArrayList<>();
      message.of(written).forEach(item -> items.add(value(reader, written, item, depth)));
      return items;
    }
    return value(reader, written, ProtoTree.single(message, written), depth);
  }

  private @Nullable Object value(
      FieldDescriptor reader, FieldDescriptor written, Object value, int depth) {
    if (value instanceof Fields message) {
      BigDecimal number = decimal(reader, message);
      return number != null
          ? number
          : message(
              reader.getJavaType() == JavaType.MESSAGE ? reader.getMessageType() : message.type,
              message,
              depth);
    }
    Object converted = convert(reader, written, value);
    return converted == null
        ? resolution.node(ProtoTypes.ofScalar(written), plain.value(written, value, depth))
        : resolution.node(ProtoTypes.ofScalar(reader), plain.value(reader, converted, depth));
  }

  /** Returns the value for the reader's field, or null to keep it as it was written. */
  private static @Nullable Object convert(
      FieldDescriptor reader, FieldDescriptor written, Object value) {
    if (reader.getType() == written.getType() && reader.getJavaType() != JavaType.ENUM) {
      return value;
    }
    return switch (value) {
      case String text when reader.getJavaType() == JavaType.BYTE_STRING ->
          ByteString.copyFromUtf8(text);
      case ByteString bytes when reader.getJavaType() == JavaType.STRING && bytes.isValidUtf8() ->
          bytes.toStringUtf8();
      case Boolean flag -> integer(reader, flag ? 1 : 0);
      case Integer number -> integer(reader, number);
      case Long number when number == number.intValue() -> integer(reader, number.intValue());
      default -> null;
    };
  }

  private static @Nullable Object integer(FieldDescriptor reader, int number) {
    return switch (reader.getJavaType()) {
      case BOOLEAN -> number != 0;
      case ENUM -> reader.getEnumType().findValueByNumber(number) == null ? null : number;
      case INT -> number < 0 ? null : number;
      case LONG -> number < 0 ? null : Long.valueOf(number);
      default -> null;
    };
  }

  /** Confluent's decimal is a number in a typed tree, unless the user asks for one of its parts. */
  private @Nullable BigDecimal decimal(FieldDescriptor field, Fields message) {
    if (!resolution.isTyped()
        || !ProtoWellKnown.isDecimal(message.type)
        || message.type.getFields().stream()
            .anyMatch(part -> resolution.mentions().test(field.getName() + "." + part.getName()))) {
      return null;
    }
    var digits = (ByteString) ProtoTree.single(message, message.type.findFieldByName("value"));
    var scale = (Integer) ProtoTree.single(message, message.type.findFieldByName("scale"));
    return digits.size() > SchemaLimits.NUMBER_CHARS_MAX
        ? null
        : new BigDecimal(
            digits.isEmpty() ? BigInteger.ZERO : new BigInteger(digits.toByteArray()), scale);
  }
}

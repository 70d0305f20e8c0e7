package dev.funes.schema.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import dev.funes.schema.common.JsonOutput;
import dev.funes.schema.common.WorkBudget;
import dev.funes.schema.protobuf.ProtoReader.Fields;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts one Protobuf message to its JSON tree, with the defaults of absent fields. */
final class ProtoTree {
  /** Each enclosing Any reads the bytes again. */
  private static final int ANY_BYTES_PER_STEP = 16;

  private final WorkBudget budget;

  private final PackedTypes types;
  private final boolean keepsPacked;

  /** With {@code keepsPacked}, an Any also has its own two fields, on which stored filters rely. */
  ProtoTree(WorkBudget budget, PackedTypes types, boolean keepsPacked) {
    this.types = types;
    this.keepsPacked = keepsPacked;
    this.budget = budget;
  }

  @Nullable Object render(Fields message, int depth) {
    List<FieldDescriptor> fields = message.type.getFields();
    return switch (ProtoWellKnown.form(message.type)) {
      case ONLY_FIELD -> field(message, fields.getFirst(), depth);
      case VALUE ->
          message.values.isEmpty()
              ? null
              : field(message, message.values.keySet().iterator().next(), depth);
      case TIMESTAMP -> {
        var time =
            Timestamp.newBuilder()
                .setSeconds((Long) single(message, fields.get(0)))
                .setNanos((Integer) single(message, fields.get(1)))
                .build();
        yield Timestamps.isValid(time) ? Timestamps.toString(time) : object(message, depth);
      }
      case DURATION -> {
        var time =
            Duration.newBuilder()
                .setSeconds((Long) single(message, fields.get(0)))
                .setNanos((Integer) single(message, fields.get(1)))
                .build();
        yield Durations.isValid(time) ? Durations.toString(time) : object(message, depth);
      }
      case ANY -> any(message, depth);
      case ORDINARY -> object(message, depth);
    };
  }

  /** Content that JSON cannot give back stays as type_url and value. */
  private Object any(Fields message, int depth) {
    String url = (String) single(message, message.type.getFields().get(0));
    ByteBuffer bytes =
        ((ByteString) single(message, message.type.getFields().get(1))).asReadOnlyByteBuffer();
    Descriptor type = types.find(url);
    budget.spend(bytes.remaining() / ANY_BYTES_PER_STEP);
    Fields content = type == null ? null : ProtoReader.readIfExact(type, bytes);
    if (content == null) {
      return object(message, depth);
    }
    Map<String, @Nullable Object> object = new LinkedHashMap<>(Map.of(PackedTypes.TYPE_FIELD, url));
    if (ProtoWellKnown.hasOwnForm(content.type)) {
      object.put("value", render(content, depth + 1));
    } else {
      object.putAll(object(content, depth + 1));
    }
    if (keepsPacked) {
      object(message, depth).forEach(object::putIfAbsent);
    }
    return object;
  }

  private Map<String, @Nullable Object> object(Fields message, int depth) {
    Map<String, @Nullable Object> object = new LinkedHashMap<>();
    for (FieldDescriptor field : message.type.getFields()) {
      budget.spend(1);
      if (!field.hasPresence() || !message.of(field).isEmpty()) {
        object.put(field.getName(), field(message, field, depth + 1));
      }
    }
    return object;
  }

  private @Nullable Object field(Fields message, FieldDescriptor field, int depth) {
    budget.item(depth);
    if (field.isMapField()) {
      Map<String, @Nullable Object> map = new LinkedHashMap<>();
      List<FieldDescriptor> parts = field.getMessageType().getFields();
      for (Object entry : message.of(field)) {
        map.put(
            String.valueOf(field((Fields) entry, parts.get(0), depth)),
            field((Fields) entry, parts.get(1), depth + 1));
      }
      return map;
    }
    if (field.isRepeated()) {
      List<@Nullable Object> items = new ArrayList<>();
      message.of(field).forEach(item -> items.add(value(field, item, depth)));
      return items;
    }
    return value(field, single(message, field), depth);
  }

  static Object single(Fields message, FieldDescriptor field) {
    if (!message.of(field).isEmpty()) {
      return message.of(field).getFirst();
    }
    return switch (field.getJavaType()) {
      case MESSAGE -> new Fields(field.getMessageType());
      case ENUM -> ((EnumValueDescriptor) field.getDefaultValue()).getNumber();
      default -> field.getDefaultValue();
    };
  }

  @Nullable Object value(FieldDescriptor field, Object value, int depth) {
    return switch (field.getType()) {
      case MESSAGE, GROUP -> render((Fields) value, depth);
      case INT32, SINT32, SFIXED32 -> ((Integer) value).longValue();
      case UINT32, FIXED32 -> Integer.toUnsignedLong((Integer) value);
      case UINT64, FIXED64 ->
          JsonOutput.integer(new BigDecimal(Long.toUnsignedString((Long) value)));
      case FLOAT -> JsonOutput.widen((Float) value);
      case BYTES -> Base64.getEncoder().encodeToString(((ByteString) value).toByteArray());
      case ENUM -> {
        EnumValueDescriptor known = field.getEnumType().findValueByNumber((Integer) value);
        if (field.getEnumType().getFullName().equals("google.protobuf.NullValue")) {
          yield null;
        }
        yield known == null ? Long.valueOf((Integer) value) : known.getName();
      }
      case INT64, SINT64, SFIXED64, DOUBLE, BOOL, STRING -> value;
    };
  }
}

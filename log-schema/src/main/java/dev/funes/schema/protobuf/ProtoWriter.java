package dev.funes.schema.protobuf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Timestamp;
import com.google.protobuf.WireFormat;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.FieldMaskUtil;
import com.google.protobuf.util.Timestamps;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.SafeText;
import dev.funes.schema.TimeText;
import dev.funes.schema.common.ByteOutput;
import dev.funes.schema.common.JsonInput;
import java.text.ParseException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Encodes JSON as a Protobuf message. The limits of {@link JsonInput} bound its work. */
final class ProtoWriter {
  /** The library has no index of JSON names, and a search for each key would be quadratic. */
  private final Map<Descriptor, Map<String, FieldDescriptor>> fieldsByName = new HashMap<>();

  private final PackedTypes packed;

  private ProtoWriter(PackedTypes packed) {
    this.packed = packed;
  }

  static byte[] encode(Descriptor type, PackedTypes packed, JsonNode json) {
    return new ProtoWriter(packed).message(type, json);
  }

  private byte[] message(Descriptor type, JsonNode json) {
    JsonNode object = ordinary(type, json);
    if (!object.isObject()) {
      throw JsonInput.expected("an object", object);
    }
    Map<FieldDescriptor, byte[]> encoded = new TreeMap<>();
    Set<Object> used = new HashSet<>();
    for (var entry : object.properties()) {
      try {
        FieldDescriptor field = find(type, entry.getKey());
        if (entry.getValue().isNull() && !holdsNull(field)) {
          continue;
        }
        OneofDescriptor oneof = field.getRealContainingOneof();
        if (!used.add(oneof == null ? field : oneof)) {
          throw new InvalidValueException(
              oneof == null
                  ? "the field appears twice"
                  : "another field of the oneof " + oneof.getName() + " is set");
        }
        encoded.put(field, field(field, entry.getValue()));
      } catch (InvalidValueException e) {
        throw e.in(entry.getKey());
      }
    }
    var out = new ByteOutput();
    encoded.values().forEach(out::append);
    return out.toByteArray();
  }

  private static boolean holdsNull(FieldDescriptor field) {
    return !field.isRepeated()
        && (isNullValue(field)
            || (field.getType() == FieldDescriptor.Type.MESSAGE
                && ProtoWellKnown.form(field.getMessageType()) == ProtoWellKnown.Form.VALUE));
  }

  private static boolean isNullValue(FieldDescriptor field) {
    return field.getType() == FieldDescriptor.Type.ENUM
        && field.getEnumType().getFullName().equals("google.protobuf.NullValue");
  }

  private FieldDescriptor find(Descriptor type, String name) {
    FieldDescriptor field = fieldsByName.computeIfAbsent(type, ProtoWriter::byName).get(name);
    if (field == null) {
      throw new InvalidValueException(type.getName() + " has no such field");
    }
    return field;
  }

  private static Map<String, FieldDescriptor> byName(Descriptor type) {
    Map<String, FieldDescriptor> fields = new HashMap<>();
    type.getFields().forEach(field -> fields.put(field.getName(), field));
    type.getFields().forEach(field -> fields.putIfAbsent(field.getJsonName(), field));
    return fields;
  }

  /** Converts the JSON form of a well-known type to an object with its fields. */
  private JsonNode ordinary(Descriptor type, JsonNode json) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    try {
      return switch (ProtoWellKnown.form(type)) {
        case ORDINARY ->
            json.isTextual() && type.equals(FieldMask.getDescriptor())
                ? object.set("paths", paths(json.asText()))
                : json;
        case ANY -> json.has(PackedTypes.TYPE_FIELD) ? pack((ObjectNode) json) : json;
        case ONLY_FIELD -> object.set(type.getFields().getFirst().getName(), json);
        case TIMESTAMP -> {
          Instant time = TimeText.instant(json.asText());
          var _ = Timestamps.checkValid(Timestamp.newBuilder().setSeconds(time.getEpochSecond()));
          yield object.put("seconds", time.getEpochSecond()).put("nanos", time.getNano());
        }
        case DURATION -> {
          var time = Durations.parse(json.asText());
          yield object.put("seconds", time.getSeconds()).put("nanos", time.getNanos());
        }
        case VALUE ->
            switch (json.getNodeType()) {
              case OBJECT -> object.set("struct_value", json);
              case ARRAY -> object.set("list_value", json);
              case STRING -> object.set("string_value", json);
              case NUMBER -> object.set("number_value", json);
              case BOOLEAN -> object.set("bool_value", json);
              default -> object.put("null_value", 0);
            };
      };
    } catch (ParseException
        | DateTimeException
        | IllegalArgumentException
        | IndexOutOfBoundsException e) {
      throw JsonInput.expected(
          type.getName().equals("Duration")
              ? "a duration such as \"1.5s\""
              : "a time such as \"2026-01-31T12:00:00Z\"",
          json);
    }
  }

  private static JsonNode paths(String mask) {
    ArrayNode paths = JsonNodeFactory.instance.arrayNode();
    FieldMaskUtil.fromJsonString(mask).getPathsList().forEach(paths::add);
    return paths;
  }

  private JsonNode pack(ObjectNode json) {
    String url = json.path(PackedTypes.TYPE_FIELD).asText();
    Descriptor type = packed.find(url);
    if (type == null) {
      throw new InvalidValueException("the schema has no message type " + SafeText.brief(url))
          .in(PackedTypes.TYPE_FIELD);
    }
    ObjectNode fields = json.objectNode().<ObjectNode>setAll(json).without(PackedTypes.TYPE_FIELD);
    if (json.path("type_url").asText().equals(url)) { // A tree of ProtoTree may have both forms.
      Stream.of("type_url", "value")
          .filter(name -> type.findFieldByName(name) == null)
          .forEach(fields::remove);
    }
    boolean isValue =
        ProtoWellKnown.hasOwnForm(type)
            || (type.equals(FieldMask.getDescriptor())
                && json.path("value").isTextual()
                && !json.has("paths"));
    if (isValue && !json.has("value")) {
      throw new InvalidValueException("the field is missing").in("value");
    }
    byte[] content = message(type, isValue ? json.get("value") : fields);
    return json.objectNode()
        .put("type_url", url)
        .put("value", Base64.getEncoder().encodeToString(content));
  }

  private byte[] field(FieldDescriptor field, JsonNode json) {
    var out = new ByteOutput();
    if (field.isMapField()) {
      if (!json.isObject()) {
        throw JsonInput.expected("an object", json);
      }
      json.properties()
          .forEach(entry -> sized(tag(out, field), entry(field, entry.getKey(), entry.getValue())));
    } else if (field.isRepeated()) {
      if (!json.isArray()) {
        throw JsonInput.expected("an array", json);
      }
      var items = field.isPacked() ? new ByteOutput() : out;
      for (int i = 0; i < json.size(); i++) {
        try {
          value(field.isPacked() ? items : tag(out, field), field, json.get(i));
        } catch (InvalidValueException e) {
          throw e.at(i);
        }
      }
      if (field.isPacked() && !json.isEmpty()) {
        out.varint((long) field.getNumber() << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED);
        sized(out, items.toByteArray());
      }
    } else {
      int start = tag(out, field).size();
      value(out, field, json);
      byte[] bytes = out.toByteArray();
      // Every default is encoded as zeros, and is left out unless the field has presence.
      if (!field.hasPresence()
          && IntStream.range(start, bytes.length).allMatch(i -> bytes[i] == 0)) {
        out.reset();
      }
    }
    return out.toByteArray();
  }

  private byte[] entry(FieldDescriptor map, String key, JsonNode value) {
    FieldDescriptor keys = map.getMessageType().getFields().get(0);
    FieldDescriptor values = map.getMessageType().getFields().get(1);
    boolean bool = keys.getType() == FieldDescriptor.Type.BOOL && key.matches("true|false");
    var out = new ByteOutput();
    try {
      value(
          tag(out, keys),
          keys,
          bool ? JsonNodeFactory.instance.booleanNode(key.equals("true")) : TextNode.valueOf(key));
      value(tag(out, values), values, value);
    } catch (InvalidValueException e) {
      throw e.in(key);
    }
    return out.toByteArray();
  }

  private void value(ByteOutput out, FieldDescriptor field, JsonNode json) {
    FieldDescriptor.Type type = field.getType();
    switch (type) {
      case DOUBLE ->
          out.littleEndian(
              Double.doubleToLongBits(JsonInput.floating(number(json), false)), Double.BYTES);
      case FLOAT ->
          out.littleEndian(
              Float.floatToIntBits((float) JsonInput.floating(number(json), true)), Float.BYTES);
      case INT32, UINT32 ->
          out.varint(JsonInput.integer(number(json), 32, type == FieldDescriptor.Type.INT32));
      case INT64, UINT64 ->
          out.varint(JsonInput.integer(number(json), 64, type == FieldDescriptor.Type.INT64));
      case SINT32 -> out.zigzag(JsonInput.integer(number(json), 32, true));
      case SINT64 -> out.zigzag(JsonInput.integer(number(json), 64, true));
      case FIXED32, SFIXED32 ->
          out.littleEndian(
              JsonInput.integer(number(json), 32, type == FieldDescriptor.Type.SFIXED32),
              Integer.BYTES);
      case FIXED64, SFIXED64 ->
          out.littleEndian(
              JsonInput.integer(number(json), 64, type == FieldDescriptor.Type.SFIXED64),
              Long.BYTES);
      case BOOL -> out.write(JsonInput.bool(json) ? 1 : 0);
      case STRING -> sized(out, JsonInput.utf8(json));
      case BYTES -> sized(out, JsonInput.base64(json));
      case MESSAGE, GROUP -> sized(out, message(field.getMessageType(), json));
      case ENUM -> {
        EnumValueDescriptor known =
            field
                .getEnumType()
                .findValueByName(
                    json.isNull() && isNullValue(field) ? "NULL_VALUE" : json.asText());
        if (known == null && !json.isNumber()) {
          throw JsonInput.expected("a value of the enum " + field.getEnumType().getName(), json);
        }
        out.varint(known == null ? JsonInput.integer(json, 32, true) : known.getNumber());
      }
    }
  }

  /** Protobuf's JSON form allows numbers in strings. */
  private static JsonNode number(JsonNode json) {
    return json.isTextual() && json.asText().matches("-?[0-9][0-9.eE+-]*")
        ? JsonNodeFactory.instance.numberNode(JsonInput.number(json.asText()))
        : json;
  }

  private static ByteOutput tag(ByteOutput out, FieldDescriptor field) {
    out.varint((long) field.getNumber() << 3 | field.getLiteType().getWireType());
    return out;
  }

  private static void sized(ByteOutput out, byte[] bytes) {
    out.varint(bytes.length);
    out.append(bytes);
  }
}

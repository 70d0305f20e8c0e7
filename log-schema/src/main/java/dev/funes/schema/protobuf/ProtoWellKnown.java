package dev.funes.schema.protobuf;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The files that a Protobuf schema may import without a reference. Any thread may call it. */
final class ProtoWellKnown {
  /** The message types with their own JSON form. */
  enum Form {
    ORDINARY,
    TIMESTAMP,
    DURATION,
    /** A wrapper, a Struct or a ListValue, which is written as its only field. */
    ONLY_FIELD,
    VALUE
  }

  private static final Map<String, FileDescriptor> FILES = new HashMap<>();

  static {
    Stream.of(
            AnyProto.getDescriptor(),
            ApiProto.getDescriptor(),
            DescriptorProtos.getDescriptor(),
            DurationProto.getDescriptor(),
            EmptyProto.getDescriptor(),
            FieldMaskProto.getDescriptor(),
            SourceContextProto.getDescriptor(),
            StructProto.getDescriptor(),
            TimestampProto.getDescriptor(),
            TypeProto.getDescriptor(),
            WrappersProto.getDescriptor())
        .forEach(file -> FILES.put(file.getName(), file));
    // Confluent's serializers also send no references for these.
    define("confluent/meta.proto", "package confluent;");
    define(
        "confluent/type/decimal.proto",
        "package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }");
    define(
        "google/type/date.proto",
        "package google.type; message Date { int32 year = 1; int32 month = 2; int32 day = 3; }");
    define(
        "google/type/timeofday.proto",
        "package google.type; message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }");
    define(
        "google/type/money.proto",
        "package google.type; message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }");
    define(
        "google/type/latlng.proto",
        "package google.type; message LatLng { double latitude = 1; double longitude = 2; }");
  }

  private ProtoWellKnown() {}

  static @Nullable FileDescriptor file(String name) {
    return FILES.get(name);
  }

  static Form form(Descriptor type) {
    String name = type.getFile().getName();
    if (!type.getFile().equals(FILES.get(name))) {
      return Form.ORDINARY;
    }
    return switch (name) {
      case "google/protobuf/timestamp.proto" -> Form.TIMESTAMP;
      case "google/protobuf/duration.proto" -> Form.DURATION;
      case "google/protobuf/wrappers.proto" -> Form.ONLY_FIELD;
      case "google/protobuf/struct.proto" ->
          type.getName().equals("Value") ? Form.VALUE : Form.ONLY_FIELD;
      default -> Form.ORDINARY;
    };
  }

  private static void define(String name, String source) {
    var proto = ProtoSource.parse("syntax = \"proto3\"; " + source).toBuilder().setName(name);
    try {
      FILES.put(name, FileDescriptor.buildFrom(proto.build(), new FileDescriptor[0]));
    } catch (DescriptorValidationException e) {
      throw new IllegalStateException(e);
    }
  }
}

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
import com.google.type.CalendarPeriodProto;
import com.google.type.ColorProto;
import com.google.type.DateProto;
import com.google.type.DateTimeProto;
import com.google.type.DayOfWeekProto;
import com.google.type.DecimalProto;
import com.google.type.ExprProto;
import com.google.type.FractionProto;
import com.google.type.IntervalProto;
import com.google.type.LatLngProto;
import com.google.type.LocalizedTextProto;
import com.google.type.MoneyProto;
import com.google.type.MonthProto;
import com.google.type.PhoneNumberProto;
import com.google.type.PostalAddressProto;
import com.google.type.QuaternionProto;
import com.google.type.TimeOfDayProto;
import java.util.Collection;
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
    VALUE,
    ANY
  }

  static final String META = "confluent/meta.proto";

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
            WrappersProto.getDescriptor(),
            CalendarPeriodProto.getDescriptor(),
            ColorProto.getDescriptor(),
            DateProto.getDescriptor(),
            DateTimeProto.getDescriptor(),
            DayOfWeekProto.getDescriptor(),
            DecimalProto.getDescriptor(),
            ExprProto.getDescriptor(),
            FractionProto.getDescriptor(),
            IntervalProto.getDescriptor(),
            LatLngProto.getDescriptor(),
            LocalizedTextProto.getDescriptor(),
            MoneyProto.getDescriptor(),
            MonthProto.getDescriptor(),
            PhoneNumberProto.getDescriptor(),
            PostalAddressProto.getDescriptor(),
            QuaternionProto.getDescriptor(),
            TimeOfDayProto.getDescriptor())
        .forEach(file -> FILES.put(file.getName(), file));
    // Confluent's serializers also send no references for these.
    define(
        META,
        """
        package confluent;
        import "google/protobuf/descriptor.proto";
        message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; }
        extend google.protobuf.FileOptions { Meta file_meta = 1088; }
        extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
        extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
        extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
        extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }
        """,
        DescriptorProtos.getDescriptor());
    define(
        "confluent/type/decimal.proto",
        "package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }");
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
      case "google/protobuf/any.proto" -> Form.ANY;
      case "google/protobuf/duration.proto" -> Form.DURATION;
      case "google/protobuf/wrappers.proto" -> Form.ONLY_FIELD;
      case "google/protobuf/struct.proto" ->
          type.getName().equals("Value") ? Form.VALUE : Form.ONLY_FIELD;
      default -> Form.ORDINARY;
    };
  }

  /** In an Any, such a message is the field "value" instead of further fields. */
  static boolean hasOwnForm(Descriptor type) {
    return form(type) != Form.ORDINARY;
  }

  static Collection<FileDescriptor> files() {
    return FILES.values();
  }

  static boolean isDecimal(Descriptor type) {
    return type.getFile().equals(FILES.get("confluent/type/decimal.proto"));
  }

  private static void define(String name, String source, FileDescriptor... imports) {
    var proto = ProtoSource.parse("syntax = \"proto3\"; " + source).toBuilder().setName(name);
    try {
      FILES.put(name, FileDescriptor.buildFrom(proto.build(), imports));
    } catch (DescriptorValidationException e) {
      throw new IllegalStateException(e);
    }
  }
}

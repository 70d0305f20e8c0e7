package dev.funes.schema.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.WireFormat;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.common.WorkBudget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads one Protobuf value. Unlike the library's parser, it names the field of a problem, counts
 * items, and does not take a field with the wrong wire type for an unknown one.
 */
final class ProtoReader {
  /** The fields that a message has. A repeated field has a list. */
  static final class Fields {
    final Descriptor type;
    final Map<FieldDescriptor, List<Object>> values = new HashMap<>();
    private final Map<OneofDescriptor, FieldDescriptor> chosen = new HashMap<>();

    Fields(Descriptor type) {
      this.type = type;
    }

    List<Object> of(FieldDescriptor field) {
      return values.getOrDefault(field, List.of());
    }
  }

  private final CodedInputStream in;
  private final WorkBudget budget;
  private final boolean validating;
  private boolean hasUnknownFields;

  private ProtoReader(ByteBuffer value, boolean validating) {
    this.budget = WorkBudget.forValue(value.remaining());
    this.in = CodedInputStream.newInstance(value.slice());
    this.validating = validating;
  }

  static void validate(Descriptor type, ByteBuffer value) {
    new ProtoReader(value, true).message(new Fields(type), 0);
  }

  /** Skips unknown fields, so that the values of other versions can be decoded. */
  static Fields read(Descriptor type, ByteBuffer value) {
    var fields = new Fields(type);
    new ProtoReader(value, false).message(fields, 0);
    return fields;
  }

  /** Returns null if the value is malformed or has unknown fields. */
  static @Nullable Fields readIfExact(Descriptor type, ByteBuffer value) {
    var fields = new Fields(type);
    var reader = new ProtoReader(value, false);
    try {
      reader.message(fields, 0);
    } catch (InvalidValueException _) {
      return null;
    }
    return reader.hasUnknownFields ? null : fields;
  }

  static boolean hasUnknownFields(Descriptor type, ByteBuffer value) {
    var reader = new ProtoReader(value, false);
    reader.message(new Fields(type), 0);
    return reader.hasUnknownFields;
  }

  private void message(Fields fields, int depth) {
    Descriptor type = fields.type;
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
        if (field == null) {
          unknown(type, tag, depth);
        } else {
          field(fields, field, WireFormat.getTagWireType(tag), depth + 1);
        }
      }
    } catch (IOException e) {
      throw malformed();
    }
    if (validating && !type.getFile().toProto().getSyntax().equals("proto3")) {
      budget.spend(type.getFields().size() / 8);
      for (FieldDescriptor field : type.getFields()) {
        if (field.isRequired() && fields.of(field).isEmpty()) {
          throw new InvalidValueException("the required field is missing").in(field.getName());
        }
      }
    }
  }

  private void unknown(Descriptor type, int tag, int depth) throws IOException {
    budget.item(depth);
    budget.spend(type.toProto().getReservedRangeCount() / 8);
    hasUnknownFields = true;
    int number = WireFormat.getTagFieldNumber(tag);
    if (validating && !type.isReservedNumber(number) && !type.isExtensionNumber(number)) {
      throw new InvalidValueException(type.getName() + " has no field with the number " + number);
    }
    if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP || !in.skipField(tag)) {
      throw malformed();
    }
  }

  private void field(Fields fields, FieldDescriptor field, int wireType, int depth) {
    List<Object> values = fields.values.computeIfAbsent(field, _ -> new ArrayList<>(1));
    OneofDescriptor oneof = field.getRealContainingOneof();
    FieldDescriptor replaced = oneof == null ? null : fields.chosen.put(oneof, field);
    if (replaced != null && !replaced.equals(field)) {
      fields.values.remove(replaced);
    }
    try {
      if (wireType == field.getLiteType().getWireType()) {
        item(field, values, depth);
      } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED && field.isPackable()) {
        int outer = enter();
        while (!in.isAtEnd()) {
          item(field, values, depth);
        }
        leave(outer);
      } else {
        throw new InvalidValueException(
            "the wire type " + wireType + " does not encode " + ProtoPrinter.typeName(field));
      }
    } catch (IOException | InvalidValueException e) {
      InvalidValueException problem =
          e instanceof InvalidValueException invalid
              ? invalid
              : new InvalidValueException(
                  field.getType() == FieldDescriptor.Type.STRING
                      ? "the string is truncated or not valid UTF-8"
                      : malformed().reason());
      throw (field.isRepeated() ? problem.at(values.size()) : problem).in(field.getName());
    }
  }

  private void item(FieldDescriptor field, List<Object> values, int depth) throws IOException {
    budget.item(depth);
    // A later occurrence of a single field replaces a scalar, and is merged into a message.
    Object earlier = field.isRepeated() || values.isEmpty() ? null : values.removeLast();
    Object value =
        switch (field.getType()) {
          case DOUBLE -> in.readDouble();
          case FLOAT -> in.readFloat();
          case INT32, UINT32 -> in.readInt32();
          case INT64, UINT64 -> in.readInt64();
          case SINT32 -> in.readSInt32();
          case SINT64 -> in.readSInt64();
          case FIXED32, SFIXED32 -> in.readFixed32();
          case FIXED64, SFIXED64 -> in.readFixed64();
          case BOOL -> in.readBool();
          case STRING -> in.readStringRequireUtf8();
          case BYTES -> in.readBytes();
          case ENUM -> enumNumber(field.getEnumType());
          case MESSAGE, GROUP -> {
            Fields fields =
                earlier instanceof Fields merged ? merged : new Fields(field.getMessageType());
            int outer = enter();
            message(fields, depth);
            leave(outer);
            yield fields;
          }
        };
    // Validation needs only the number of items, so their memory can be freed.
    values.add(validating && field.isRepeated() ? field : value);
  }

  private int enumNumber(EnumDescriptor type) throws IOException {
    int number = in.readEnum();
    if (validating && type.isClosed() && type.findValueByNumber(number) == null) {
      throw new InvalidValueException("the enum " + type.getName() + " has no value " + number);
    }
    return number;
  }

  private int enter() throws IOException {
    return in.pushLimit(in.readRawVarint32());
  }

  private void leave(int outerLimit) {
    if (in.getBytesUntilLimit() != 0) {
      throw malformed();
    }
    in.popLimit(outerLimit);
  }

  private static InvalidValueException malformed() {
    return new InvalidValueException("the value is truncated or is not Protobuf");
  }
}

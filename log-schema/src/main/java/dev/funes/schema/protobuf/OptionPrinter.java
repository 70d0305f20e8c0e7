package dev.funes.schema.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.WireFormat;
import dev.funes.schema.SchemaLimits;
import dev.funes.schema.common.WorkBudget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Writes options as source text. It starts from their encoding, so all spellings of a value give
 * the same text.
 *
 * @param scope the full name of the declaration that has the options
 * @param budget pays for names, which can be much longer than the numbers that stand for them
 */
record OptionPrinter(ProtoExtensions extensions, String scope, WorkBudget budget) {
  private static final Set<String> ZEROS = Set.of("0", "0.0", "false", "\"\"");

  /** One {@code name = value} for each option. */
  List<String> print(Message given) {
    Message options = new OptionEncoder(extensions, scope).interpret(given);
    Descriptor type = options.getDescriptorForType();
    FieldDescriptor rest = type.findFieldByName(OptionSyntax.UNINTERPRETED);
    List<String> lines =
        fields(type, options.toBuilder().clearField(rest).build().toByteString(), 0);
    ((List<?>) options.getField(rest))
        .stream()
            .map(UninterpretedOption.class::cast)
            .sorted(Comparator.comparing(OptionSyntax::name))
            .forEach(option -> lines.add(OptionSyntax.print(option)));
    return lines;
  }

  private List<String> fields(Descriptor type, ByteString bytes, int depth) {
    Map<FieldDescriptor, List<Object>> fields =
        new TreeMap<>(Comparator.comparingInt(FieldDescriptor::getNumber));
    ByteString undeclared;
    try {
      undeclared = depth < SchemaLimits.DEPTH_MAX - 1 ? read(type, bytes, fields) : bytes;
    } catch (IOException _) {
      fields.clear();
      undeclared = bytes;
    }
    List<String> lines = new ArrayList<>();
    fields.forEach((field, items) -> {
      List<String> values = values(field, items, depth);
      String name =
          field.isExtension()
              ? (depth == 0 ? "(%s)" : "[%s]").formatted(extensions.name(field, scope))
              : field.getName();
      budget.spend((long) name.length() * (depth == 0 ? values.size() : 1));
      if (depth == 0) {
        values.forEach(value -> lines.add(name + " = " + value));
      } else if (field.isRepeated()) {
        lines.add(name + ": " + values);
      } else if (field.hasPresence()
          || type.getOptions().getMapEntry()
          || !isZero(field, values.getFirst())) {
        lines.add(name + ": " + values.getFirst());
      }
    });
    if (!undeclared.isEmpty()) {
      lines.add(
          (depth == 0 ? "(%s) = \"%s\"" : "%s: \"%s\"")
              .formatted(
                  OptionSyntax.UNDECLARED,
                  Base64.getEncoder().encodeToString(undeclared.toByteArray())));
    }
    return lines;
  }

  private static boolean isZero(FieldDescriptor field, String value) {
    return field.getType() == FieldDescriptor.Type.ENUM
        ? value.equals(field.getDefaultValue().toString())
        : ZEROS.contains(value);
  }

  /** A later occurrence of a single field replaces a scalar, and is merged into a message. */
  private List<String> values(FieldDescriptor field, List<Object> items, int depth) {
    if (field.getType() != FieldDescriptor.Type.MESSAGE) {
      return items.stream()
          .skip(field.isRepeated() ? 0 : items.size() - 1)
          .map(Object::toString)
          .toList();
    }
    List<ByteString> parts = items.stream().map(ByteString.class::cast).toList();
    List<List<String>> messages = new ArrayList<>();
    for (ByteString part : field.isRepeated() ? parts : List.of(ByteString.copyFrom(parts))) {
      messages.add(fields(field.getMessageType(), part, depth + 1));
    }
    if (field.isMapField()) {
      messages.sort(Comparator.comparing(entry -> entry.isEmpty() ? "" : entry.getFirst()));
    }
    return messages.stream().map(lines -> "{" + String.join(", ", lines) + "}").toList();
  }

  /** Collects literals and encoded messages, and returns the fields that are not declared. */
  private ByteString read(
      Descriptor type, ByteString bytes, Map<FieldDescriptor, List<Object>> fields)
      throws IOException {
    ByteString undeclared = ByteString.EMPTY;
    for (CodedInputStream in = bytes.newCodedInput(); !in.isAtEnd(); ) {
      int start = in.getTotalBytesRead();
      int tag = in.readTag();
      int wireType = WireFormat.getTagWireType(tag);
      FieldDescriptor field = extensions.find(type, WireFormat.getTagFieldNumber(tag));
      if (field != null && wireType == field.getLiteType().getWireType()) {
        fields.computeIfAbsent(field, _ -> new ArrayList<>()).add(item(field, in));
      } else if (field != null
          && field.isPackable()
          && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        for (CodedInputStream packed = in.readBytes().newCodedInput(); !packed.isAtEnd(); ) {
          fields.computeIfAbsent(field, _ -> new ArrayList<>()).add(item(field, packed));
        }
      } else {
        in.skipField(tag);
        undeclared = undeclared.concat(bytes.substring(start, in.getTotalBytesRead()));
      }
    }
    return undeclared;
  }

  private Object item(FieldDescriptor field, CodedInputStream in) throws IOException {
    return switch (field.getType()) {
      case MESSAGE -> in.readBytes();
      case STRING -> ProtoPrinter.quote(in.readStringRequireUtf8());
      case BYTES -> '"' + TextFormat.escapeBytes(in.readBytes()) + '"';
      case BOOL -> in.readBool();
      case ENUM -> {
        int number = in.readEnum();
        String name =
            Objects.toString(
                field.getEnumType().findValueByNumber(number), Integer.toString(number));
        budget.spend(name.length());
        yield name;
      }
      case FLOAT -> floating(Float.toString(in.readFloat()));
      case DOUBLE -> floating(Double.toString(in.readDouble()));
      case INT32 -> in.readInt32();
      case UINT32 -> Integer.toUnsignedString(in.readUInt32());
      case INT64 -> in.readInt64();
      case UINT64 -> Long.toUnsignedString(in.readUInt64());
      case SINT32 -> in.readSInt32();
      case SINT64 -> in.readSInt64();
      case SFIXED32 -> in.readSFixed32();
      case FIXED32 -> Integer.toUnsignedString(in.readFixed32());
      case SFIXED64 -> in.readSFixed64();
      case FIXED64 -> Long.toUnsignedString(in.readFixed64());
      case GROUP -> throw new InvalidProtocolBufferException("groups are not supported");
    };
  }

  private static String floating(String text) {
    return text.replace("Infinity", "inf").replace("NaN", "nan");
  }
}

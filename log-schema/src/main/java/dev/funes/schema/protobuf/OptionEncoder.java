package dev.funes.schema.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.squareup.wire.schema.internal.parser.OptionElement;
import dev.funes.schema.SchemaLimits;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Encodes uninterpreted options as the fields that they name, as protoc does. An option that is not
 * declared, or does not match its declaration, stays uninterpreted.
 *
 * @param scope the full name of the declaration that has the options
 */
record OptionEncoder(ProtoExtensions extensions, String scope) {

  /** Interprets the options of a descriptor and of everything that it declares. */
  void interpretAll(Message.Builder declaration) {
    declaration
        .getAllFields()
        .forEach((field, value) -> {
          if (value instanceof Message options && field.getName().equals("options")) {
            declaration.setField(field, interpret(options));
          } else if (value instanceof List<?> items
              && field.getType() == FieldDescriptor.Type.MESSAGE) {
            FieldDescriptor name = field.getMessageType().findFieldByName("name");
            for (int i = 0; i < items.size(); i++) {
              Message.Builder item = declaration.getRepeatedFieldBuilder(field, i);
              String inner =
                  name == null ? scope : (scope.isEmpty() ? "" : scope + ".") + item.getField(name);
              new OptionEncoder(extensions, inner).interpretAll(item);
            }
          }
        });
  }

  Message interpret(Message options) {
    Descriptor type = options.getDescriptorForType();
    FieldDescriptor pending = type.findFieldByName(OptionSyntax.UNINTERPRETED);
    Message.Builder out = options.toBuilder().clearField(pending);
    for (Object option : (List<?>) options.getField(pending)) {
      try {
        ByteString bytes = message(type, OptionSyntax.parse((UninterpretedOption) option), 0);
        out.mergeFrom(options.getParserForType().parseFrom(bytes));
      } catch (IOException
          | IllegalArgumentException
          | IllegalStateException
          | IndexOutOfBoundsException
          | ClassCastException _) {
        out.addRepeatedField(pending, option);
      }
    }
    return out.build();
  }

  private ByteString message(Descriptor type, Object value, int depth) throws IOException {
    require(depth < SchemaLimits.DEPTH_MAX);
    Map<?, ?> fields =
        switch (value) {
          case OptionElement one ->
              Map.of(
                  one.isParenthesized() ? "[" + one.getName() + "]" : one.getName(),
                  one.getValue());
          case Map<?, ?> all -> all;
          default -> throw mismatch();
        };
    ByteString.Output bytes = ByteString.newOutput();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes, 64);
    for (var entry : fields.entrySet()) {
      String key = entry.getKey().toString();
      boolean isExtension = key.startsWith("[");
      String name = isExtension ? key.substring(1, key.length() - 1) : key;
      FieldDescriptor field =
          isExtension ? extensions.find(type, name, scope) : type.findFieldByName(name);
      if (field == null) {
        require(name.equals(OptionSyntax.UNDECLARED));
        out.writeRawBytes(Base64.getDecoder().decode(literal(entry.getValue())));
      } else if (field.isRepeated() && entry.getValue() instanceof List<?> items) {
        for (Object item : items) {
          write(field, item, out, depth);
        }
      } else {
        write(field, entry.getValue(), out, depth);
      }
    }
    out.flush();
    return bytes.toByteString();
  }

  private void write(FieldDescriptor field, Object value, CodedOutputStream out, int depth)
      throws IOException {
    out.writeTag(field.getNumber(), field.getLiteType().getWireType());
    switch (field.getType()) {
      case MESSAGE -> out.writeBytesNoTag(message(field.getMessageType(), value, depth + 1));
      case STRING -> out.writeStringNoTag(literal(value));
      case BYTES -> {
        // Wire reads each escaped byte as one character.
        String text = literal(value);
        boolean escaped = text.chars().allMatch(next -> next <= 0xFF);
        out.writeByteArrayNoTag(
            text.getBytes(escaped ? StandardCharsets.ISO_8859_1 : StandardCharsets.UTF_8));
      }
      case BOOL -> {
        require(literal(value).matches("[Tt]rue|[Ff]alse"));
        out.writeBoolNoTag(Boolean.parseBoolean(literal(value)));
      }
      case ENUM -> {
        var constant = field.getEnumType().findValueByName(literal(value));
        out.writeInt64NoTag(constant == null ? integer(value, 31) : constant.getNumber());
      }
      case FLOAT -> out.writeFloatNoTag(Float.parseFloat(floating(value)));
      case DOUBLE -> out.writeDoubleNoTag(Double.parseDouble(floating(value)));
      case INT32 -> out.writeInt64NoTag(integer(value, 31));
      case UINT32 -> out.writeInt64NoTag(integer(value, 32));
      case INT64 -> out.writeInt64NoTag(integer(value, 63));
      case UINT64 -> out.writeInt64NoTag(integer(value, 64));
      case SINT32 -> out.writeSInt64NoTag(integer(value, 31));
      case SINT64 -> out.writeSInt64NoTag(integer(value, 63));
      case SFIXED32 -> out.writeFixed32NoTag((int) integer(value, 31));
      case FIXED32 -> out.writeFixed32NoTag((int) integer(value, 32));
      case SFIXED64 -> out.writeFixed64NoTag(integer(value, 63));
      case FIXED64 -> out.writeFixed64NoTag(integer(value, 64));
      case GROUP -> throw mismatch();
    }
  }

  /** A signed type has 31 or 63 bits beside its sign. */
  private static long integer(Object value, int bits) {
    String text = literal(value).toLowerCase(Locale.ROOT);
    require(text.length() <= SchemaLimits.NUMBER_CHARS_MAX);
    BigInteger number =
        text.matches("-?0x[0-9a-f]+")
            ? new BigInteger(text.replace("0x", ""), 16)
            : new BigInteger(text, text.matches("-?0.+") ? 8 : 10);
    require(number.bitLength() <= bits && (number.signum() >= 0 || bits % 2 == 1));
    return number.longValue();
  }

  private static String floating(Object value) {
    return literal(value).replace("inf", "Infinity").replace("nan", "NaN");
  }

  private static String literal(Object value) {
    return switch (value) {
      case OptionElement.OptionPrimitive scalar -> scalar.getValue().toString();
      case String text -> text;
      default -> throw mismatch();
    };
  }

  private static void require(boolean matches) {
    if (!matches) {
      throw mismatch();
    }
  }

  private static IllegalArgumentException mismatch() {
    return new IllegalArgumentException("the option does not match its declaration");
  }
}

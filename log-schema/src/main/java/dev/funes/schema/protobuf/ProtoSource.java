package dev.funes.schema.protobuf;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.TypeElement;
import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.SafeText;
import dev.funes.schema.SchemaLimits;
import dev.funes.schema.common.RegistrationLimits;
import dev.funes.schema.common.WorkBudget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import kotlin.ranges.IntRange;

/** Converts Protobuf source, as Wire parses it, to a descriptor whose type names are unresolved. */
final class ProtoSource {
  private static final int NAME_CHARS_MAX = 200;
  private static final Set<String> SCALARS =
      Set.of(
          "double float int32 int64 uint32 uint64 sint32 sint64 fixed32 fixed64 sfixed32 sfixed64 bool string bytes"
              .split(" ", -1));

  private final boolean proto3;

  private ProtoSource(boolean proto3) {
    this.proto3 = proto3;
  }

  static FileDescriptorProto parse(String text) {
    try {
      ProtoFileElement file = ProtoParser.Companion.parse(Location.get("schema"), text);
      return new ProtoSource("proto3".equals(String.valueOf(file.getSyntax()))).file(file);
    } catch (IllegalStateException
        | IllegalArgumentException
        | IndexOutOfBoundsException
        | ClassCastException e) {
      throw new InvalidSchemaException(
          SafeText.of(e).replaceFirst("in schema:(\\d+):(\\d+)", "at line $1, column $2"));
    }
  }

  private FileDescriptorProto file(ProtoFileElement file) {
    var out = FileDescriptorProto.newBuilder();
    if (proto3) {
      out.setSyntax("proto3");
    }
    if (file.getPackageName() != null) {
      out.setPackage(name(file.getPackageName()));
    }
    out.addAllDependency(file.getImports()).addAllDependency(file.getWeakImports());
    file.getPublicImports()
        .forEach(name -> out.addPublicDependency(out.getDependencyCount()).addDependency(name));
    options(file.getOptions(), out::getOptionsBuilder);
    types(file.getTypes(), 0, out::addMessageType, out::addEnumType);
    out.addAllExtension(extensions(file.getExtendDeclarations()));
    for (var service : file.getServices()) {
      var methods = out.addServiceBuilder().setName(name(service.getName()));
      uninterpreted(service.getOptions(), methods::getOptionsBuilder);
      for (var rpc : service.getRpcs()) {
        var method =
            methods
                .addMethodBuilder()
                .setName(rpc.getName())
                .setInputType(rpc.getRequestType())
                .setOutputType(rpc.getResponseType())
                .setClientStreaming(rpc.getRequestStreaming())
                .setServerStreaming(rpc.getResponseStreaming());
        uninterpreted(rpc.getOptions(), method::getOptionsBuilder);
      }
    }
    return out.build();
  }

  private void types(
      List<TypeElement> types,
      int depth,
      Consumer<DescriptorProto> messages,
      Consumer<EnumDescriptorProto> enums) {
    if (depth > SchemaLimits.DEPTH_MAX) {
      throw WorkBudget.tooDeep();
    }
    for (TypeElement type : types) {
      if (type instanceof MessageElement message) {
        messages.accept(message(message, depth));
      } else {
        enums.accept(enumeration((EnumElement) type));
      }
    }
  }

  private DescriptorProto message(MessageElement message, int depth) {
    if (!message.getGroups().isEmpty()
        || message.getOneOfs().stream().anyMatch(oneof -> !oneof.getGroups().isEmpty())) {
      throw new InvalidSchemaException(
          "the message " + message.getName() + " has a group; groups are not supported");
    }
    var out = DescriptorProto.newBuilder().setName(name(message.getName()));
    options(message.getOptions(), out::getOptionsBuilder);
    types(message.getNestedTypes(), depth + 1, out::addNestedType, out::addEnumType);
    List<FieldDescriptorProto.Builder> fields = new ArrayList<>();
    for (var oneof : message.getOneOfs()) {
      oneof
          .getFields()
          .forEach(field -> fields.add(field(field, out).setOneofIndex(out.getOneofDeclCount())));
      var declared = out.addOneofDeclBuilder().setName(name(oneof.getName()));
      uninterpreted(oneof.getOptions(), declared::getOptionsBuilder);
    }
    for (FieldElement element : message.getFields()) {
      var field = field(element, out);
      if (proto3 && element.getLabel() != null && field.getLabel() == Label.LABEL_OPTIONAL) {
        field.setProto3Optional(true).setOneofIndex(out.getOneofDeclCount());
        out.addOneofDeclBuilder().setName("_" + field.getName());
      }
      fields.add(field);
    }
    fields.sort(Comparator.comparingInt(FieldDescriptorProto.Builder::getNumber));
    fields.forEach(out::addField);
    for (var reserved : message.getReserveds()) {
      for (Object value : reserved.getValues()) {
        if (value instanceof String name) {
          out.addReservedName(name);
        } else {
          out.addReservedRangeBuilder()
              .setStart(range(value).getFirst())
              .setEnd(range(value).getLast() + 1);
        }
      }
    }
    for (var extensions : message.getExtensions()) {
      for (Object value : extensions.getValues()) {
        var declared =
            out.addExtensionRangeBuilder()
                .setStart(range(value).getFirst())
                .setEnd(range(value).getLast() + 1);
        uninterpreted(extensions.getOptions(), declared::getOptionsBuilder);
      }
    }
    return out.addAllExtension(extensions(message.getExtendDeclarations())).build();
  }

  private static IntRange range(Object value) {
    return value instanceof Integer number ? new IntRange(number, number) : (IntRange) value;
  }

  private static List<FieldDescriptorProto> extensions(List<ExtendElement> blocks) {
    return blocks.stream()
        .flatMap(block ->
            block.getFields().stream()
                .map(field ->
                    field(field, DescriptorProto.newBuilder())
                        .setExtendee(block.getName())
                        .build()))
        .toList();
  }

  private static FieldDescriptorProto.Builder field(
      FieldElement field, DescriptorProto.Builder parent) {
    String type = field.getType();
    var out = typed(name(field.getName()), field.getTag(), type);
    if (field.getLabel() != null) {
      out.setLabel(Label.valueOf("LABEL_" + field.getLabel().name()));
    }
    if (type.startsWith("map<")) {
      var entry = parent.addNestedTypeBuilder().setName(entryName(field.getName()));
      entry.getOptionsBuilder().setMapEntry(true);
      entry.addField(typed("key", 1, type.substring("map<".length(), type.indexOf(',')).strip()));
      entry.addField(
          typed("value", 2, type.substring(type.indexOf(',') + 1, type.length() - 1).strip()));
      out.setLabel(Label.LABEL_REPEATED).setTypeName(entry.getName());
    }
    String fallback = field.getDefaultValue();
    if (fallback != null) {
      out.setDefaultValue(
          type.equals("bytes") ? TextFormat.escapeBytes(fallback.getBytes(ISO_8859_1)) : fallback);
    }
    if (field.getJsonName() != null) {
      out.setJsonName(field.getJsonName());
    }
    options(field.getOptions(), out::getOptionsBuilder);
    return out;
  }

  private static String entryName(String field) {
    return ProtoPrinter.camelCase("_" + field) + "Entry";
  }

  private static FieldDescriptorProto.Builder typed(String name, int number, String type) {
    var out =
        FieldDescriptorProto.newBuilder()
            .setName(name)
            .setNumber(number)
            .setLabel(Label.LABEL_OPTIONAL);
    return SCALARS.contains(type)
        ? out.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + type.toUpperCase(Locale.ROOT)))
        : out.setTypeName(type);
  }

  private EnumDescriptorProto enumeration(EnumElement element) {
    var out = EnumDescriptorProto.newBuilder().setName(name(element.getName()));
    options(element.getOptions(), out::getOptionsBuilder);
    Set<Integer> numbers = new HashSet<>();
    for (var constant : element.getConstants()) {
      if (proto3 && numbers.isEmpty() && constant.getTag() != 0) {
        throw new InvalidSchemaException(
            "the first value of the enum " + element.getName() + " must be 0");
      }
      if (!numbers.add(constant.getTag()) && !out.getOptions().getAllowAlias()) {
        throw new InvalidSchemaException(
            "the enum " + element.getName() + " uses the number " + constant.getTag() + " twice");
      }
      var value =
          out.addValueBuilder().setName(name(constant.getName())).setNumber(constant.getTag());
      uninterpreted(constant.getOptions(), value::getOptionsBuilder);
    }
    for (var reserved : element.getReserveds()) {
      for (Object value : reserved.getValues()) {
        if (value instanceof String name) {
          out.addReservedName(name);
        } else {
          out.addReservedRangeBuilder()
              .setStart(range(value).getFirst())
              .setEnd(range(value).getLast());
        }
      }
    }
    return out.build();
  }

  private static void uninterpreted(List<OptionElement> options, Supplier<Message.Builder> target) {
    options.forEach(option -> OptionSyntax.add(option, target.get()));
  }

  /** Sets the standard options, which linking needs. The others can be resolved only after it. */
  private static void options(List<OptionElement> options, Supplier<Message.Builder> target) {
    for (OptionElement option : options) {
      FieldDescriptor field =
          option.isParenthesized()
              ? null
              : target.get().getDescriptorForType().findFieldByName(option.getName());
      if (field == null
          || field.isRepeated()
          || hasWrongQuoting(field, option)
          || !(option.getValue() instanceof String text)) {
        OptionSyntax.add(option, target.get());
        continue;
      }
      Object value =
          switch (field.getJavaType()) {
            case STRING -> text;
            case BOOLEAN -> text.matches("true|false") ? Boolean.valueOf(text) : null;
            case ENUM -> field.getEnumType().findValueByName(text);
            default -> null;
          };
      if (value == null) {
        throw new InvalidSchemaException(
            "the option " + option.getName() + " cannot be " + SafeText.brief(text));
      }
      target.get().setField(field, value);
    }
  }

  /** Such an option stays uninterpreted, and {@link BuiltInOptions} rejects it. */
  private static boolean hasWrongQuoting(FieldDescriptor field, OptionElement option) {
    return RegistrationLimits.apply()
        && (field.getJavaType() == FieldDescriptor.JavaType.STRING)
            != (option.getKind() == OptionElement.Kind.STRING);
  }

  /** Every full name repeats the names around it, so long ones would multiply. */
  private static String name(String name) {
    if (name.length() > NAME_CHARS_MAX) {
      throw new InvalidSchemaException(
          "the name " + SafeText.brief(name) + " is longer than " + NAME_CHARS_MAX + " characters");
    }
    return name;
  }
}

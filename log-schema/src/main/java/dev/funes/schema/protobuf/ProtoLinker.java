package dev.funes.schema.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.SafeText;
import dev.funes.schema.Schema;
import dev.funes.schema.common.ReferenceCollector;
import dev.funes.schema.common.RegistrationLimits;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Resolves the imports and type names of a Protobuf file, and checks it. */
final class ProtoLinker {
  private static final int FULL_NAME_CHARS_MAX = 500;
  private static final int RANGES_MAX = 1000;
  private static final int IMPORTS_MAX = 1000;

  private ProtoLinker() {}

  static FileDescriptor link(FileDescriptorProto proto, Map<String, Schema> references) {
    if (!proto.getSyntax().matches("(proto[23])?")) {
      throw new InvalidSchemaException("the syntax must be proto2 or proto3");
    }
    proto.getMessageTypeList().forEach(type -> check(type, proto.getPackage()));
    if (RegistrationLimits.apply()) {
      BuiltInOptions.check(proto);
      requireShort(proto.getPackage());
      proto.getEnumTypeList().forEach(type -> requireShort(type.getName()));
      proto.getServiceList().forEach(service -> requireShort(service.getName()));
      if (proto.getDependencyCount() > IMPORTS_MAX) {
        throw new InvalidSchemaException("the schema has more than " + IMPORTS_MAX + " imports");
      }
    }
    // An import builds a copy of its file, and may be repeated.
    Map<String, FileDescriptor> files = new HashMap<>();
    FileDescriptor[] imports =
        proto.getDependencyList().stream()
            .map(name -> files.computeIfAbsent(name, _ -> imported(name, references)))
            .toArray(FileDescriptor[]::new);
    // The library finds a public import by the name of its file, which a registry does not have.
    var named = proto.toBuilder().clearDependency();
    for (FileDescriptor file : imports) {
      named.addDependency(file.getName());
    }
    try {
      return FileDescriptor.buildFrom(named.setName("default").build(), imports);
    } catch (DescriptorValidationException | IllegalArgumentException e) {
      throw new InvalidSchemaException(
          SafeText.line(String.valueOf(e.getMessage())).replaceFirst("\\.$", ""));
    } catch (RuntimeException e) {
      throw new InvalidSchemaException("the descriptor is malformed");
    }
  }

  private static FileDescriptor imported(String name, Map<String, Schema> references) {
    Schema reference = references.get(name);
    FileDescriptor wellKnown = ProtoWellKnown.file(name);
    if (wellKnown != null && (reference == null || name.startsWith("google/protobuf/"))) {
      return wellKnown;
    }
    if (reference == null) {
      throw ReferenceCollector.missing("the import", name);
    }
    FileDescriptor file = ((ProtobufSchema) reference).file();
    try {
      return FileDescriptor.buildFrom(
          file.toProto().toBuilder().setName(name).build(),
          file.getDependencies().toArray(FileDescriptor[]::new));
    } catch (DescriptorValidationException e) {
      throw new InvalidSchemaException(SafeText.of(e));
    }
  }

  /** The rules that the library leaves to protoc. */
  private static void check(DescriptorProto type, String scope) {
    String name = scope.isEmpty() ? type.getName() : scope + "." + type.getName();
    requireShort(name);
    if (RegistrationLimits.apply()) {
      type.getEnumTypeList().forEach(nested -> requireShort(nested.getName()));
    }
    if (type.getReservedRangeCount() + type.getReservedNameCount() + type.getExtensionRangeCount()
        > RANGES_MAX) {
      throw new InvalidSchemaException(
          name + " has more than " + RANGES_MAX + " reserved names and ranges");
    }
    for (FieldDescriptorProto field : type.getFieldList()) {
      int number = field.getNumber();
      if (type.getReservedNameList().contains(field.getName())
          || number >= 1 << 29
          || type.getReservedRangeList().stream()
              .anyMatch(range -> range.getStart() <= number && number < range.getEnd())) {
        throw new InvalidSchemaException(
            "the name or number of " + name + "." + field.getName() + " is reserved");
      }
    }
    if (type.getOptions().getMapEntry()
        && (type.getFieldCount() != 2
            || type.getField(0).getNumber() != 1
            || type.getField(1).getNumber() != 2
            || type.getFieldList().stream()
                .anyMatch(field -> field.getLabel() != FieldDescriptorProto.Label.LABEL_OPTIONAL)
            || !type.getField(0).hasType()
            || !type.getField(0).getType().name().matches(".*(32|64|BOOL|STRING)"))) {
      throw new InvalidSchemaException(
          "the map " + name + " needs a value, and a key that is an integer, a bool or a string");
    }
    type.getNestedTypeList().forEach(nested -> check(nested, name));
  }

  /** The full name of each member repeats this one. */
  private static void requireShort(String name) {
    if (name.length() > FULL_NAME_CHARS_MAX) {
      throw new InvalidSchemaException(
          "the name "
              + SafeText.brief(name)
              + " is longer than "
              + FULL_NAME_CHARS_MAX
              + " characters");
    }
  }

  /** The descriptor as protoc writes it, with kinds and full names of types. */
  static FileDescriptorProto resolved(FileDescriptor file) {
    var out = file.toProto().toBuilder();
    file.getMessageTypes()
        .forEach(type -> resolve(type, out.getMessageTypeBuilder(type.getIndex())));
    file.getExtensions()
        .forEach(field -> resolve(field, out.getExtensionBuilder(field.getIndex())));
    for (var service : file.getServices()) {
      for (var method : service.getMethods()) {
        out.getServiceBuilder(service.getIndex())
            .getMethodBuilder(method.getIndex())
            .setInputType("." + method.getInputType().getFullName())
            .setOutputType("." + method.getOutputType().getFullName());
      }
    }
    new OptionEncoder(new ProtoExtensions(file), file.getPackage()).interpretAll(out);
    return out.build();
  }

  private static void resolve(Descriptor type, DescriptorProto.Builder out) {
    type.getNestedTypes()
        .forEach(nested -> resolve(nested, out.getNestedTypeBuilder(nested.getIndex())));
    type.getFields().forEach(field -> resolve(field, out.getFieldBuilder(field.getIndex())));
    // The libraries for Go and C++ require the members of a oneof to be adjacent.
    List<FieldDescriptorProto> fields =
        type.getFields().stream()
            .sorted(Comparator.comparingInt(ProtoLinker::position))
            .map(field -> out.getField(field.getIndex()))
            .toList();
    out.clearField().addAllField(fields);
    type.getExtensions()
        .forEach(field -> resolve(field, out.getExtensionBuilder(field.getIndex())));
  }

  private static void resolve(FieldDescriptor field, FieldDescriptorProto.Builder out) {
    out.setType(field.getType().toProto()).setJsonName(field.getJsonName());
    if (out.hasTypeName()) {
      out.setTypeName(ProtoPrinter.typeName(field));
    }
    if (field.isExtension()) {
      out.setExtendee("." + field.getContainingType().getFullName());
    }
  }

  private static int position(FieldDescriptor field) {
    var oneof = field.getContainingOneof();
    return (oneof == null ? field : oneof.getField(0)).getIndex();
  }
}

package dev.funes.schema.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.common.WorkBudget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes a Protobuf file as source text in one fixed layout, with full names of types. */
final class ProtoPrinter {
  private final StringBuilder text = new StringBuilder();
  private final WorkBudget budget = WorkBudget.forSchema();

  /** Null for an outline. */
  private final @Nullable ProtoExtensions extensions;

  private int depth;

  private ProtoPrinter(@Nullable ProtoExtensions extensions) {
    this.extensions = extensions;
  }

  static String print(FileDescriptor file) {
    return print(file, new ProtoExtensions(file));
  }

  /**
   * Leaves out what enums reserve, and all options but the single standard ones of files, messages,
   * fields and enums.
   */
  static String outline(FileDescriptor file) {
    return print(file, null);
  }

  private static String print(FileDescriptor file, @Nullable ProtoExtensions extensions) {
    var printer = new ProtoPrinter(extensions);
    printer.file(file);
    return printer.text.toString();
  }

  static String typeName(FieldDescriptor field) {
    return switch (field.getType()) {
      case MESSAGE -> "." + field.getMessageType().getFullName();
      case ENUM -> "." + field.getEnumType().getFullName();
      case GROUP -> throw new InvalidSchemaException("groups are not supported");
      default -> field.getType().name().toLowerCase(Locale.ROOT);
    };
  }

  static String camelCase(String name) {
    var result = new StringBuilder();
    for (int i = 0; i < name.length(); i++) {
      char next = name.charAt(i);
      if (next != '_') {
        result.append(i > 0 && name.charAt(i - 1) == '_' ? Character.toUpperCase(next) : next);
      }
    }
    return result.toString();
  }

  private void file(FileDescriptor file) {
    FileDescriptorProto proto = file.toProto();
    line("syntax = " + quote(proto.getSyntax().isEmpty() ? "proto2" : proto.getSyntax()) + ";");
    if (!file.getPackage().isEmpty()) {
      line("package " + file.getPackage() + ";");
    }
    file.getDependencies().stream()
        .map(other ->
            "import "
                + (file.getPublicDependencies().contains(other) ? "public " : "")
                + quote(other.getName())
                + ";")
        .sorted()
        .forEach(this::line);
    optionLines(options(file.getOptions(), file.getPackage()));
    members(file.getMessageTypes(), file.getEnumTypes(), file.getExtensions());
    for (var service : file.getServices()) {
      open("service " + service.getName());
      optionLines(details(service.getOptions(), service.getFullName()));
      for (var rpc : service.getMethods()) {
        String header =
            "rpc %s(%s.%s) returns (%s.%s)"
                .formatted(
                    rpc.getName(),
                    rpc.isClientStreaming() ? "stream " : "",
                    rpc.getInputType().getFullName(),
                    rpc.isServerStreaming() ? "stream " : "",
                    rpc.getOutputType().getFullName());
        List<String> options = details(rpc.getOptions(), rpc.getFullName());
        if (options.isEmpty()) {
          line(header + ";");
        } else {
          open(header);
          optionLines(options);
          close();
        }
      }
      close();
    }
  }

  private void members(
      List<Descriptor> messages, List<EnumDescriptor> enums, List<FieldDescriptor> extending) {
    messages.forEach(this::message);
    enums.forEach(this::enumeration);
    for (FieldDescriptor extension : extending) {
      open("extend ." + extension.getContainingType().getFullName());
      field(extension);
      close();
    }
  }

  private void enumeration(EnumDescriptor type) {
    open("enum " + type.getName());
    optionLines(options(type.getOptions(), type.getFullName()));
    if (extensions != null) {
      for (var range : type.toProto().getReservedRangeList()) {
        line("reserved " + range(range.getStart(), range.getEnd() + 1) + ";");
      }
      type.toProto().getReservedNameList().forEach(name -> line("reserved " + quote(name) + ";"));
    }
    for (var value : type.getValues()) {
      line(
          value.getName()
              + " = "
              + value.getNumber()
              + ending(details(value.getOptions(), value.getFullName())));
    }
    close();
  }

  private void message(Descriptor type) {
    open("message " + type.getName());
    optionLines(options(type.getOptions(), type.getFullName()));
    DescriptorProto proto = type.toProto();
    proto
        .getReservedRangeList()
        .forEach(range -> line("reserved " + range(range.getStart(), range.getEnd()) + ";"));
    proto.getReservedNameList().forEach(name -> line("reserved " + quote(name) + ";"));
    proto
        .getExtensionRangeList()
        .forEach(range ->
            line(
                "extensions "
                    + range(range.getStart(), range.getEnd())
                    + ending(details(range.getOptions(), type.getFullName()))));
    fields(type.getFields().stream().filter(field -> field.getRealContainingOneof() == null));
    for (OneofDescriptor oneof : type.getRealOneofs()) {
      open("oneof " + oneof.getName());
      optionLines(details(oneof.getOptions(), oneof.getFullName()));
      fields(oneof.getFields().stream());
      close();
    }
    members(ProtobufSchema.nested(type), type.getEnumTypes(), type.getExtensions());
    close();
  }

  private static String range(int start, int end) {
    return start + (end == start + 1 ? "" : " to " + (end - 1));
  }

  private void fields(Stream<FieldDescriptor> fields) {
    fields.sorted(Comparator.comparingInt(FieldDescriptor::getNumber)).forEach(this::field);
  }

  private void field(FieldDescriptor field) {
    FieldDescriptorProto proto = field.toProto();
    boolean proto3 = field.getFile().toProto().getSyntax().equals("proto3");
    boolean optional =
        proto3
            ? proto.getProto3Optional() && !field.isExtension()
            : field.getContainingOneof() == null;
    String label =
        field.isRepeated()
            ? "repeated "
            : field.isRequired() ? "required " : optional ? "optional " : "";
    String type = label + typeName(field);
    if (field.isMapField()) {
      List<FieldDescriptor> entry = field.getMessageType().getFields();
      type = "map<" + typeName(entry.get(0)) + ", " + typeName(entry.get(1)) + ">";
    }
    List<String> options = new ArrayList<>(options(field.getOptions(), field.getFullName()));
    if (proto.hasDefaultValue()) {
      String value = proto.getDefaultValue();
      options.add(
          "default = "
              + switch (field.getType()) {
                case STRING -> quote(value);
                case BYTES -> '"' + value + '"';
                default -> value;
              });
    }
    if (!field.getJsonName().equals(camelCase(field.getName()))) {
      options.add("json_name = " + quote(field.getJsonName()));
    }
    line(type + " " + field.getName() + " = " + field.getNumber() + ending(options));
  }

  private static String ending(List<String> options) {
    return options.isEmpty() ? ";" : " " + options + ";";
  }

  private void optionLines(List<String> options) {
    options.forEach(option -> line("option " + option + ";"));
  }

  private List<String> options(Message options, String scope) {
    return extensions == null ? standard(options) : details(options, scope);
  }

  private List<String> details(Message options, String scope) {
    return extensions == null || options.getSerializedSize() == 0
        ? List.of()
        : new OptionPrinter(extensions, scope, budget).print(options);
  }

  private static List<String> standard(Message options) {
    List<String> set = new ArrayList<>();
    options
        .getAllFields()
        .forEach((field, value) -> {
          if (!field.isRepeated() && !(value instanceof Message)) {
            set.add(
                field.getName() + " = " + (value instanceof String string ? quote(string) : value));
          }
        });
    return set;
  }

  static String quote(String value) {
    return '"'
        + value
            .replace("\\", "\\\\")
            .replace("\"", "\\\"")
            .replace("\n", "\\n")
            .replace("\r", "\\r")
        + '"';
  }

  private void open(String header) {
    line(header + " {");
    depth++;
  }

  private void close() {
    depth--;
    line("}");
  }

  private void line(String line) {
    text.repeat("  ", depth).append(line).append('\n');
  }
}

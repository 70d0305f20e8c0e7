package dev.funes.schema.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import dev.funes.schema.common.BreakingChanges;
import dev.funes.schema.common.WorkBudget;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Compares two Protobuf files by the numbers and encodings of their fields. */
final class ProtoComparison {
  private final BreakingChanges problems;
  private final WorkBudget budget = WorkBudget.forSchema();
  private final Set<List<Descriptor>> compared = new HashSet<>();

  ProtoComparison(BreakingChanges problems) {
    this.problems = problems;
  }

  void compare(FileDescriptor reader, FileDescriptor writer) {
    Map<String, Descriptor> readable = ProtobufSchema.messages(reader);
    ProtobufSchema.messages(writer)
        .forEach((name, written) -> {
          Descriptor match = readable.get(name);
          if (match == null) {
            problems.add("", "the reader lacks the writer's message " + name);
          } else {
            message(match, written);
          }
        });
  }

  private void message(Descriptor reader, Descriptor writer) {
    if (!compared.add(List.of(reader, writer))) {
      return;
    }
    writer.getRealOneofs().forEach(oneof -> members(reader, oneof));
    Map<OneofDescriptor, Object> origins = new HashMap<>();
    for (FieldDescriptor field : reader.getFields()) {
      budget.spend(1);
      String path = reader.getName() + "." + field.getName();
      FieldDescriptor written = writer.findFieldByNumber(field.getNumber());
      if (field.isRequired() && (written == null || !written.isRequired())) {
        problems.add(path, "the reader requires it, but the writer does not");
      }
      if (written != null) {
        field(field, written, path);
        OneofDescriptor oneof = field.getRealContainingOneof();
        Object origin = Objects.requireNonNullElse(written.getRealContainingOneof(), written);
        if (oneof != null && !origins.computeIfAbsent(oneof, _ -> origin).equals(origin)) {
          problems.add(
              path,
              "the reader's oneof "
                  + oneof.getName()
                  + " joins fields that the writer may set together");
        }
      }
    }
  }

  /** A reader that lacks a member could not tell it from a oneof that is not set. */
  private void members(Descriptor reader, OneofDescriptor written) {
    budget.spend(reader.getOneofs().size() + written.getFieldCount());
    for (OneofDescriptor oneof : reader.getRealOneofs()) {
      if (!oneof.getName().equals(written.getName())) {
        continue;
      }
      for (FieldDescriptor member : written.getFields()) {
        FieldDescriptor field = reader.findFieldByNumber(member.getNumber());
        if (field == null || !oneof.equals(field.getRealContainingOneof())) {
          problems.add(
              reader.getName() + "." + member.getName(),
              "the reader's oneof " + oneof.getName() + " lacks this member");
        }
      }
    }
  }

  private void field(FieldDescriptor reader, FieldDescriptor writer, String path) {
    if (!encoding(reader).equals(encoding(writer))) {
      problems.add(
          path,
          "the reader's type "
              + ProtoPrinter.typeName(reader)
              + " cannot read the writer's type "
              + ProtoPrinter.typeName(writer)
              + " (number "
              + reader.getNumber()
              + ")");
    } else if (writer.isPackable() && !reader.isRepeated()) {
      problems.add(path, "it is repeated in the writer, but not in the reader");
    } else if (reader.getType() == FieldDescriptor.Type.MESSAGE) {
      message(reader.getMessageType(), writer.getMessageType());
    }
  }

  /** Types with the same result may replace each other. */
  private static FieldDescriptor.Type encoding(FieldDescriptor field) {
    return switch (field.getType()) {
      case INT32, UINT32, UINT64, BOOL, ENUM -> FieldDescriptor.Type.INT64;
      case SINT32 -> FieldDescriptor.Type.SINT64;
      case SFIXED32 -> FieldDescriptor.Type.FIXED32;
      case SFIXED64 -> FieldDescriptor.Type.FIXED64;
      case STRING -> FieldDescriptor.Type.BYTES;
      default -> field.getType();
    };
  }
}

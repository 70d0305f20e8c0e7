package dev.funes.schema.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The extensions that the options of one file can use. Immutable. */
final class ProtoExtensions {
  private final Map<String, FieldDescriptor> byName = new TreeMap<>();
  private final Map<String, FieldDescriptor> byNumber = new HashMap<>();

  ProtoExtensions(FileDescriptor file) {
    collect(file, new HashSet<>());
    // Confluent's registry knows these options without an import.
    collect(Objects.requireNonNull(ProtoWellKnown.file(ProtoWellKnown.META)), new HashSet<>());
    byName
        .values()
        .forEach(field ->
            byNumber.putIfAbsent(key(field.getContainingType(), field.getNumber()), field));
  }

  /** The field or extension of a type that has the number. */
  @Nullable FieldDescriptor find(Descriptor type, int number) {
    FieldDescriptor field = type.findFieldByNumber(number);
    return field != null ? field : byNumber.get(key(type, number));
  }

  /** The extension of a type that a name refers to, searching from the scope outwards. */
  @Nullable FieldDescriptor find(Descriptor type, String name, String scope) {
    boolean absolute = name.startsWith(".");
    FieldDescriptor field = null;
    for (int end = absolute ? 0 : scope.length();
        field == null && end > 0;
        end = scope.lastIndexOf('.', end - 1)) {
      field = byName.get(scope.substring(0, end) + "." + name);
    }
    if (field == null) {
      field = byName.get(absolute ? name.substring(1) : name);
    }
    return field != null && field.equals(find(type, field.getNumber())) ? field : null;
  }

  /** A name that refers to the extension in the scope. */
  String name(FieldDescriptor field, String scope) {
    String name = field.getFullName();
    return field.equals(find(field.getContainingType(), name, scope)) ? name : "." + name;
  }

  private void collect(FileDescriptor file, Set<String> visited) {
    List<FieldDescriptor> fields = new ArrayList<>(file.getExtensions());
    ProtobufSchema.messages(file).values().forEach(type -> fields.addAll(type.getExtensions()));
    fields.forEach(field -> byName.putIfAbsent(field.getFullName(), field));
    for (FileDescriptor other : file.getDependencies()) {
      if (visited.add(other.getName())) {
        collect(other, visited);
      }
    }
  }

  private static String key(Descriptor type, int number) {
    return type.getFullName() + " " + number;
  }
}

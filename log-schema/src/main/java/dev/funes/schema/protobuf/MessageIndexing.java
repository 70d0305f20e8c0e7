package dev.funes.schema.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How the indexes of a frame number nested message types. */
enum MessageIndexing {
  /**
   * The default of Confluent's Java serializer. {@link ProtoSource} puts the entries of {@code
   * map<K, V>} fields last, so only those that the text declares as messages shift an index.
   */
  AS_DECLARED,
  /** That of a normalizing serializer, and of stored schemas that lack the mark for map entries. */
  WITHOUT_MAP_ENTRIES;

  MessageIndexing other() {
    return this == AS_DECLARED ? WITHOUT_MAP_ENTRIES : AS_DECLARED;
  }

  /** Returns null if the indexes name nothing, or a map entry. */
  @Nullable Descriptor find(FileDescriptor file, List<Integer> indexes) {
    Descriptor type = null;
    for (int index : indexes) {
      List<Descriptor> level = type == null ? file.getMessageTypes() : nested(type);
      if (index < 0
          || index >= level.size()
          || (type != null && level.get(index).getOptions().getMapEntry())) {
        return null;
      }
      type = level.get(index);
    }
    return type;
  }

  List<Integer> of(Descriptor message) {
    List<Integer> indexes = new ArrayList<>();
    for (Descriptor type = message; type != null; type = type.getContainingType()) {
      Descriptor parent = type.getContainingType();
      indexes.addFirst(parent == null ? type.getIndex() : nested(parent).indexOf(type));
    }
    return indexes;
  }

  private List<Descriptor> nested(Descriptor type) {
    return this == AS_DECLARED ? type.getNestedTypes() : ProtobufSchema.nested(type);
  }
}

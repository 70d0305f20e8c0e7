package dev.funes.schema.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The message types that an Any may hold: those of a file, its imports and the well-known files.
 * Thread-safe.
 */
final class PackedTypes {
  static final String TYPE_FIELD = "@type";

  private final FileDescriptor file;
  private volatile @Nullable Map<String, Descriptor> byName;

  PackedTypes(FileDescriptor file) {
    this.file = file;
  }

  @Nullable Descriptor find(String url) {
    Map<String, Descriptor> known = byName;
    if (known == null) {
      known = index();
      byName = known;
    }
    return known.get(url.substring(url.lastIndexOf('/') + 1));
  }

  private Map<String, Descriptor> index() {
    Map<String, Descriptor> all = new HashMap<>();
    Set<FileDescriptor> seen = new HashSet<>();
    Deque<FileDescriptor> pending = new ArrayDeque<>(ProtoWellKnown.files());
    pending.addFirst(file);
    while (!pending.isEmpty()) {
      FileDescriptor next = pending.removeFirst();
      if (seen.add(next)) {
        ProtobufSchema.messages(next).forEach(all::putIfAbsent);
        next.getDependencies().forEach(pending::addFirst);
      }
    }
    return all;
  }
}

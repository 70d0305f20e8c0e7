package dev.funes.schema.avro;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.avro.Schema;

/** Finds the branches that the unions of one valid value have chosen. */
final class UnionBranches {
  private static final int CHARS_MAX = 1 << 20;

  private final AvroReader in;
  private final Map<String, String> found = new LinkedHashMap<>();
  private final StringBuilder path = new StringBuilder();
  private long chars;

  private UnionBranches(ByteBuffer value) {
    this.in = new AvroReader(value, /* build= */ false);
  }

  /** Beyond the limit, unions are left out. Encoding then reports the ambiguous ones. */
  static Map<String, String> of(Schema type, ByteBuffer value) {
    var branches = new UnionBranches(value);
    branches.visit(type, 0);
    return branches.found;
  }

  static boolean hasChoice(List<Schema> branches) {
    return branches.size() > 2
        || (branches.size() == 2
            && !branches.getFirst().isNullable()
            && !branches.getLast().isNullable());
  }

  /** One step of a JSON Pointer. */
  static String step(Object name) {
    return "/" + name.toString().replace("~", "~0").replace("/", "~1");
  }

  private void visit(Schema type, int depth) {
    switch (type.getType()) {
      case UNION -> {
        Schema branch = in.choose(type.getTypes(), "union");
        if (hasChoice(type.getTypes()) && !branch.isNullable()) {
          chars += path.length() + branch.getFullName().length();
          if (chars <= CHARS_MAX) {
            found.put(path.toString(), branch.getFullName());
          }
        }
        visit(branch, depth);
      }
      case RECORD ->
          type.getFields().forEach(field -> visitMember(field.name(), field.schema(), depth));
      case MAP -> in.blocks(() -> visitMember(in.string(), type.getValueType(), depth));
      case ARRAY -> {
        var index = new AtomicInteger();
        in.blocks(() -> visitMember(index.getAndIncrement(), type.getElementType(), depth));
      }
      default -> in.read(type, depth);
    }
  }

  private void visitMember(Object name, Schema type, int depth) {
    int length = path.length();
    path.append(step(name));
    visit(type, depth + 1);
    path.setLength(length);
  }
}

package dev.funes.schema.avro;

import dev.funes.schema.SafeText;
import dev.funes.schema.common.BreakingChanges;
import dev.funes.schema.common.WorkBudget;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Applies Avro's rules of schema resolution to two schemas. The library's own check repeats a
 * problem for every path that leads to it, which can take exponential memory.
 */
final class AvroComparison {
  private final BreakingChanges problems;
  private final WorkBudget budget = WorkBudget.forSchema();
  private final Set<String> compared = new HashSet<>();

  AvroComparison(BreakingChanges problems) {
    this.problems = problems;
  }

  void compare(Schema reader, Schema writer, String path) {
    budget.spend(1);
    if (writer.isUnion()) {
      writer.getTypes().forEach(branch -> compare(reader, branch, path));
      return;
    }
    Schema match = match(reader, writer, budget);
    if (match == null) {
      problems.add(
          path,
          "the reader's type " + name(reader) + " cannot read the writer's type " + name(writer));
      return;
    }
    if (AvroSchema.isNamed(match)
        && !compared.add(match.getFullName() + " " + writer.getFullName())) {
      return;
    }
    switch (match.getType()) {
      case ARRAY -> compare(match.getElementType(), writer.getElementType(), path + "[]");
      case MAP ->
          compare(match.getValueType(), writer.getValueType(), BreakingChanges.child(path, "*"));
      case RECORD -> match.getFields().forEach(field -> field(field, writer, path));
      case ENUM -> {
        budget.spend(writer.getEnumSymbols().size());
        for (String symbol : writer.getEnumSymbols()) {
          if (!match.hasEnumSymbol(symbol) && match.getEnumDefault() == null) {
            problems.add(
                path,
                "the reader's enum "
                    + match.getName()
                    + " lacks the symbol "
                    + symbol
                    + " and has no default");
          }
        }
      }
      case FIXED -> {
        if (match.getFixedSize() != writer.getFixedSize()) {
          problems.add(
              path,
              "the size is "
                  + match.getFixedSize()
                  + " in the reader and "
                  + writer.getFixedSize()
                  + " in the writer");
        }
      }
      default -> {}
    }
    if (match.getLogicalType() instanceof LogicalTypes.Decimal ours
        && writer.getLogicalType() instanceof LogicalTypes.Decimal theirs
        && (ours.getScale() != theirs.getScale() || ours.getPrecision() < theirs.getPrecision())) {
      problems.add(
          path, "the reader's decimal has another scale or a lower precision than the writer's");
    }
  }

  private void field(Schema.Field field, Schema writer, String parent) {
    budget.spend(1L + field.aliases().size());
    String path = BreakingChanges.child(parent, field.name());
    Schema.Field written = source(field, writer);
    if (written != null) {
      compare(field.schema(), written.schema(), path);
    } else if (AvroJson.defaultOf(field) == null) {
      problems.add(path, "the writer lacks this field, and the reader has no default for it");
    }
  }

  /** The reader's type or branch that reads a type which is no union. */
  static @Nullable Schema match(Schema reader, Schema writer, WorkBudget budget) {
    List<Schema> branches = reader.isUnion() ? reader.getTypes() : List.of(reader);
    budget.spend(branches.size());
    return branches.stream()
        .filter(
            branch -> branch.getFullName().equals(writer.getFullName()) && reads(branch, writer))
        .findFirst()
        .or(() -> branches.stream().filter(branch -> reads(branch, writer)).findFirst())
        .orElse(null);
  }

  private static boolean reads(Schema reader, Schema writer) {
    Schema.Type written = writer.getType();
    if (reader.getType() == written) {
      return !AvroSchema.isNamed(reader)
          || reader.getName().equals(writer.getName())
          || reader.getAliases().contains(writer.getFullName());
    }
    return switch (reader.getType()) {
      case LONG -> written == Schema.Type.INT;
      case FLOAT -> written == Schema.Type.INT || written == Schema.Type.LONG;
      case DOUBLE ->
          written == Schema.Type.INT || written == Schema.Type.LONG || written == Schema.Type.FLOAT;
      case STRING -> written == Schema.Type.BYTES;
      case BYTES -> written == Schema.Type.STRING;
      default -> false;
    };
  }

  private static String name(Schema type) {
    return SafeText.brief(
        type.isUnion()
            ? type.getTypes().stream().map(Schema::getName).toList()
            : type.getFullName());
  }

  /** The writer's field that a field of the reader takes its value from. */
  static Schema.@Nullable Field source(Schema.Field field, Schema writer) {
    Schema.Field same = writer.getField(field.name());
    return same != null
        ? same
        : field.aliases().stream()
            .map(writer::getField)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
  }
}

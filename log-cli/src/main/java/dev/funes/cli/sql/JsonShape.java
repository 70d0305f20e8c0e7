package dev.funes.cli.sql;

import dev.funes.schema.ValueType;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What was seen at one place in a topic's values. Each kind of value is tracked apart, so that one
 * does not take the types of another away. Not thread-safe.
 */
final class JsonShape {
  /** The text of an XML element, which is a bare scalar if the element has no attributes. */
  static final String XML_TEXT = "#text";

  private static final int FIELDS_MAX = 1_000;

  enum Kind {
    SCALAR,
    LIST,
    MAP,
    STRUCT
  }

  private final Predicate<String> isNamed;
  private final AtomicInteger parts;
  private final int depth;
  private final ScalarShape scalars;
  private final Set<Kind> seen = EnumSet.noneOf(Kind.class);
  private final Map<String, JsonShape> fields = new LinkedHashMap<>();
  private final Map<Kind, JsonShape> elements = new EnumMap<>(Kind.class);
  private @Nullable Kind declaredKind;
  private @Nullable String declaredScalar;
  private boolean omitsFields;
  private boolean hasUnreadable;

  /** The fields that the query names are tracked beyond the limits for the others. */
  JsonShape(Predicate<String> isNamed) {
    this(isNamed, new AtomicInteger(), 0, new ScalarShape());
  }

  private JsonShape(
      Predicate<String> isNamed, AtomicInteger parts, int depth, ScalarShape scalars) {
    this.isNamed = isNamed;
    this.parts = parts;
    this.depth = depth;
    this.scalars = scalars;
  }

  /**
   * Adds the selected fields of a schema. The first type that is declared applies where no value
   * gives one.
   */
  void declare(ValueType type, Predicate<String> top, Predicate<String> nested) {
    if (isTooDeep()) {
      return;
    }
    Kind kind =
        switch (type) {
          case ValueType.ListOf(var items) -> {
            element(Kind.LIST).declare(items, nested, nested);
            yield Kind.LIST;
          }
          case ValueType.MapOf(var values) -> {
            element(Kind.MAP).declare(values, nested, nested);
            yield Kind.MAP;
          }
          case ValueType.Struct(var all) -> {
            all.forEach((name, field) -> {
              if (top.test(name)) {
                inField(name, shape -> shape.declare(field, nested, nested));
              }
            });
            yield all.isEmpty() ? null : Kind.STRUCT;
          }
          case ValueType.Decimal _, ValueType.Scalar _ ->
              DeclaredScalar.sqlOf(type) == null ? null : Kind.SCALAR;
        };
    if (declaredKind == null) {
      declaredKind = kind;
      declaredScalar = DeclaredScalar.sqlOf(type);
    }
  }

  /** Adds a tree of {@link JsonValues}. */
  void add(@Nullable Object value) {
    if (value == null || isTooDeep()) {
      return;
    }
    switch (value) {
      case JsonValues.Unreadable _ -> hasUnreadable = true;
      case Map<?, ?> object -> {
        seen.add(Kind.STRUCT);
        object.forEach((name, field) -> inField((String) name, shape -> shape.add(field)));
      }
      case JsonValues.DeclaredMap(var entries) -> {
        seen.add(Kind.MAP);
        entries.values().forEach(element(Kind.MAP)::add);
        // Other values may have a record here.
        entries.forEach((name, entry) -> {
          if (isNamed.test((String) name)) {
            inField((String) name, shape -> shape.add(entry));
          }
        });
      }
      case List<?> items -> {
        seen.add(Kind.LIST);
        items.forEach(element(Kind.LIST)::add);
      }
      default -> {
        seen.add(Kind.SCALAR);
        scalars.add(value);
      }
    }
  }

  private void inField(String name, Consumer<JsonShape> action) {
    JsonShape field = fields.get(name);
    if (field == null) {
      boolean hasRoom =
          isNamed.test(name)
              ? parts.get() < 2 * ValueType.PARTS_MAX
              : fields.size() < FIELDS_MAX && parts.get() < ValueType.PARTS_MAX;
      if (!hasRoom || name.isEmpty() || name.indexOf(0) >= 0) {
        omitsFields = true;
        return;
      }
      field = child(name.equals(XML_TEXT) ? scalars : new ScalarShape());
      fields.put(name, field);
    }
    action.accept(field);
  }

  private JsonShape child(ScalarShape ofChild) {
    parts.incrementAndGet();
    return new JsonShape(isNamed, parts, depth + 1, ofChild);
  }

  /** The items of lists, or the values of maps. */
  JsonShape element(Kind kind) {
    return elements.computeIfAbsent(kind, _ -> child(new ScalarShape()));
  }

  /** Those of the values, or else the declared one. */
  Set<Kind> kinds() {
    return seen.isEmpty() && declaredKind != null ? Set.of(declaredKind) : seen;
  }

  Map<String, JsonShape> fields() {
    return fields;
  }

  ScalarShape scalars() {
    return scalars;
  }

  String scalarSql() {
    return scalars.isEmpty() && declaredScalar != null ? declaredScalar : scalars.sql();
  }

  boolean omitsFields() {
    return omitsFields;
  }

  boolean isTooDeep() {
    return depth > ValueType.DEPTH_MAX;
  }

  boolean hasUnreadable() {
    return hasUnreadable;
  }

  /** Whether this place or one below it matches. */
  boolean anywhere(Predicate<JsonShape> condition) {
    return condition.test(this)
        || Stream.concat(fields.values().stream(), elements.values().stream())
            .anyMatch(each -> each.anywhere(condition));
  }
}

package dev.funes.cli.sql;

import static java.util.Objects.requireNonNull;

import dev.funes.cli.sql.JsonShape.Kind;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the SQL types for a {@link JsonShape}. Where the values have no common type, the way in
 * which the query uses the place decides, so that the regular ones behave as they would alone.
 * Immutable.
 */
final class JsonLayout {
  private static final SqlType NULL = new SqlType.Scalar("\"NULL\"");
  private static final String REST = "#other";
  private static final String UNREADABLE = "include NaN or others that SQL cannot read";

  /**
   * @param isNamed whether the query has every name of the path
   */
  private record Place(String path, String parent, String name, boolean isNamed) {}

  private final ParsedQuery query;
  private final boolean usesDoubles;
  private final String topic;
  private final Set<Doubt> doubts = new LinkedHashSet<>();
  private final Set<String> notes = new LinkedHashSet<>();
  private final Map<String, TextOrder> orders = new TreeMap<>();
  private final Set<String> collisions = new TreeSet<>();
  private final SqlType type;
  private boolean lacksType;
  private boolean hasNanos;

  JsonLayout(String topic, String column, JsonShape shape, ParsedQuery query, boolean usesDoubles) {
    this.topic = topic;
    this.query = query;
    this.usesDoubles = usesDoubles;
    this.type = typeOf(shape, new Place(column, "", column, true));
  }

  SqlType type() {
    return type;
  }

  Set<Doubt> doubts() {
    return doubts;
  }

  /** What a user may not expect of a right result. */
  Set<String> notes() {
    return notes;
  }

  /** The order of each named scalar, by its folded name, and by that with its parent's. */
  Map<String, TextOrder> orders() {
    return orders;
  }

  /** The folded names that one object has in several spellings. */
  Set<String> collisions() {
    return collisions;
  }

  /** Whether a part that the query names has only been null or empty so far. */
  boolean lacksType() {
    return lacksType;
  }

  boolean hasNanos() {
    return hasNanos;
  }

  private SqlType typeOf(JsonShape shape, Place place) {
    Set<Kind> kinds = shape.kinds();
    doubtIf(shape.hasUnreadable(), place, UNREADABLE, "read them with value->>'NAME'");
    if (shape.isTooDeep()
        || kinds.size() > 1
        || (kinds.contains(Kind.STRUCT) && (shape.omitsFields() || hasCollision(shape)))) {
      return irregular(shape, place);
    }
    if (kinds.isEmpty() || (kinds.contains(Kind.STRUCT) && shape.fields().isEmpty())) {
      lacksType |= query.mentions(place.name());
      return kinds.isEmpty() ? NULL : new SqlType.MapOf(NULL);
    }
    return switch (kinds.iterator().next()) {
      case SCALAR -> scalar(shape.scalars(), shape.scalarSql(), place);
      case LIST -> new SqlType.ListOf(typeOf(shape.element(Kind.LIST), place));
      case MAP -> new SqlType.MapOf(typeOf(shape.element(Kind.MAP), place));
      case STRUCT -> struct(shape, place);
    };
  }

  private SqlType irregular(JsonShape shape, Place place) {
    FieldUses uses = query.uses();
    Set<Kind> kinds = shape.kinds();
    if (kinds.contains(Kind.LIST) && uses.isList(place.name())) {
      doubtIf(true, place, "include some that are no arrays", "select the records with --filter");
      return new SqlType.ListOf(typeOf(shape.element(Kind.LIST), place));
    }
    if (shape.fields().keySet().stream().anyMatch(field -> uses.readsField(place.name(), field))) {
      return struct(shape, place);
    }
    if (kinds.contains(Kind.SCALAR) && uses.isOperand(place.name())) {
      doubtIf(
          query.needs().reliesOn(place.name()),
          place,
          "include objects or arrays",
          "compare them as JSON text with %s::varchar".formatted(place.path()));
      return scalar(shape.scalars(), "VARCHAR", place);
    }
    doubtIf(
        shape.anywhere(JsonShape::hasUnreadable),
        place,
        UNREADABLE,
        "read them with value->>'NAME'");
    doubtNumbers(shape.anywhere(each -> each.scalars().hasNumber() || each.isTooDeep()), place);
    return new SqlType.Json();
  }

  private SqlType scalar(ScalarShape scalars, String sql, Place place) {
    boolean isText = sql.equals("VARCHAR");
    doubtNumbers(isText && scalars.hasNumber(), place);
    doubtIf(
        scalars.hasNanos() && !isText && !sql.equals("TIMESTAMP_NS"),
        place,
        "have no common type with nanoseconds, so they have microseconds",
        "");
    hasNanos |= scalars.hasNanos();
    if (query.mentions(place.name())) {
      TextOrder order = isText ? scalars.order() : TextOrder.NOT_TEXT;
      orders.merge(SqlText.folded(place.name()), order, TextOrder::with);
      orders.merge(SqlText.folded(place.parent() + "." + place.name()), order, TextOrder::with);
    }
    boolean isDouble =
        usesDoubles && !isText && query.mentions(place.name()) && scalars.looksFloating();
    doubtIf(
        isDouble,
        place,
        "need more than 38 digits for exact arithmetic",
        "round them with %s::double".formatted(place.path()));
    return new SqlType.Scalar(isDouble ? "DOUBLE" : sql);
  }

  /** Of the keys that differ only in case, the one that the query spells keeps its name. */
  private SqlType struct(JsonShape shape, Place place) {
    Set<String> keys = shape.fields().keySet();
    Set<String> original = keys.stream().map(SqlText::folded).collect(Collectors.toSet());
    Set<String> taken = new HashSet<>();
    Map<String, String> names = new HashMap<>();
    Set<String> visited = new HashSet<>();
    for (String key :
        keys.stream()
            .sorted(
                Comparator.comparing((String key) -> !query.uses().spells(key))
                    .thenComparing(Comparator.reverseOrder()))
            .toList()) {
      names.put(key, unique(query.nameOf(key), taken, original));
      if (!visited.add(SqlText.folded(key))) {
        collisions.add(SqlText.folded(key));
        doubtIf(
            !query.uses().spellingsOf(key).isEmpty()
                && query.uses().spellingsOf(key).stream().noneMatch(keys::contains),
            place,
            "have keys that differ only in case, like " + key,
            "spell the key as the values do");
        if (!query.uses().spells(key)) {
          notes.add(
              "the values of %s in %s have keys that differ only in case, so %s is the field %s"
                  .formatted(place.path(), topic, key, names.get(key)));
        }
      }
    }
    Map<String, SqlType.Field> fields = new LinkedHashMap<>();
    shape
        .fields()
        .forEach((key, field) ->
            fields.put(
                key,
                new SqlType.Field(
                    requireNonNull(names.get(key)),
                    typeOf(
                        field,
                        new Place(
                            place.path() + "." + key,
                            place.name(),
                            key,
                            place.isNamed() && query.mentions(key))))));
    boolean hasRest =
        shape.omitsFields()
            || shape.kinds().stream()
                .anyMatch(kind ->
                    kind != Kind.STRUCT
                        && (kind != Kind.SCALAR || !keys.contains(JsonShape.XML_TEXT)));
    doubtIf(
        hasRest
            && Stream.of("->>", "SINGLE_ARROW", "json_extract", "json_extract_string")
                .anyMatch(query::mentions),
        place,
        "are partly in the field #other",
        "apply ->> to the column value instead");
    return new SqlType.Struct(
        fields,
        hasRest ? new SqlType.Field(unique(REST, taken, original), new SqlType.Json()) : null);
  }

  private static String unique(String wanted, Set<String> taken, Set<String> reserved) {
    String name = wanted;
    for (int suffix = 1;
        (suffix > 1 && reserved.contains(SqlText.folded(name))) || !taken.add(SqlText.folded(name));
        suffix++) {
      name = wanted + "_" + suffix;
    }
    return name;
  }

  private static boolean hasCollision(JsonShape shape) {
    return shape.fields().keySet().stream().map(SqlText::folded).distinct().count()
        < shape.fields().size();
  }

  private void doubtNumbers(boolean hasNumbers, Place place) {
    doubtIf(
        hasNumbers && place.isNamed() && query.needs().reliesOn(place.name()),
        place,
        "have no common type, so their numbers would compare as text",
        "write cast(%s as double), or try_cast to leave out what is no number"
            .formatted(place.path()));
  }

  private void doubtIf(boolean condition, Place place, String problem, String remedy) {
    if (condition && !query.isDescription()) {
      doubts.add(
          new Doubt("the values of %s in %s %s".formatted(place.path(), topic, problem), remedy));
    }
  }
}

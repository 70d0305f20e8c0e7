package dev.funes.cli.sql;

import dev.funes.schema.ValueType;
import java.math.BigDecimal;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;

/** The SQL type for the scalars at one place, whatever their order. Not thread-safe. */
final class ScalarShape {
  private static final String UNDECLARED = "";

  private enum Family {
    BOOLEAN,
    NUMBER,
    INSTANT,
    TEXT
  }

  private final Set<Family> families = EnumSet.noneOf(Family.class);
  private final Set<String> types = new HashSet<>();
  private final NumberRange numbers = new NumberRange();
  private boolean hasTimeText;
  private boolean hasDuration;
  private boolean hasOtherThanDuration;
  private boolean hasNanos;
  private boolean hasNonFinite;

  void add(Object scalar) {
    DeclaredScalar declared = scalar instanceof DeclaredScalar typed ? typed : null;
    Object value = declared == null ? scalar : declared.value();
    types.add(declared == null ? UNDECLARED : declared.sql());
    boolean isDuration = declared != null && declared.type().equals(ValueType.Scalar.DURATION_TEXT);
    hasDuration |= isDuration;
    hasOtherThanDuration |= !isDuration;
    if (value instanceof BigDecimal number) {
      families.add(Family.NUMBER);
      numbers.add(number);
    } else if (!(value instanceof String text)) {
      families.add(Family.BOOLEAN);
    } else if (declared != null && declared.isFloating()) {
      families.add(Family.NUMBER);
      hasNonFinite = true;
    } else {
      boolean isInstant = declared != null && declared.isInstant();
      families.add(isInstant ? Family.INSTANT : Family.TEXT);
      hasNanos |=
          isInstant
              && text.indexOf('.') > 0
              && text.length() - text.indexOf('.') > ".123456Z".length();
      hasTimeText = hasTimeText || TextOrder.isTime(text);
    }
  }

  boolean isEmpty() {
    return families.isEmpty();
  }

  boolean hasNumber() {
    return families.contains(Family.NUMBER);
  }

  boolean hasNanos() {
    return hasNanos;
  }

  boolean looksFloating() {
    return types.contains(UNDECLARED) && sql().startsWith("DECIMAL") && numbers.looksFloating();
  }

  /** How the values compare if their type is VARCHAR. */
  TextOrder order() {
    if (hasTimeText) {
      return TextOrder.TIME;
    }
    return hasDuration && !hasOtherThanDuration ? TextOrder.DURATION : TextOrder.TEXT;
  }

  String sql() {
    if (types.size() == 1 && !types.contains(UNDECLARED)) {
      return types.iterator().next();
    }
    return switch (families.size() == 1 ? families.iterator().next() : Family.TEXT) {
      case BOOLEAN -> "BOOLEAN";
      case INSTANT -> types.contains("TIMESTAMPTZ") ? "TIMESTAMPTZ" : "TIMESTAMP";
      case NUMBER ->
          hasNonFinite
                  || ((types.contains("DOUBLE") || types.contains("FLOAT")) && numbers.fitsDouble())
              ? "DOUBLE"
              : numbers.sql();
      case TEXT -> "VARCHAR";
    };
  }
}

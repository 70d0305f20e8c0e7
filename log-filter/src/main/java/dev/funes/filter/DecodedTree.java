package dev.funes.filter;

import dev.cel.common.values.NullValue;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts the result of a {@link ValueDecoder} to the values that {@link JsonText} gives. */
final class DecodedTree {

  private static final int NODE_COST = 16;

  private DecodedTree() {}

  /** A few bytes can decode to many items, so each one is charged. */
  static Object convert(@Nullable Object node, EvaluationBudget budget) {
    budget.charge(NODE_COST);
    return switch (node) {
      case null -> NullValue.NULL_VALUE;
      case Map<?, ?> map -> {
        Map<String, Object> fields = new LinkedHashMap<>();
        map.forEach((name, value) -> fields.put(String.valueOf(name), convert(value, budget)));
        yield fields;
      }
      case List<?> items -> items.stream().map(item -> convert(item, budget)).toList();
      case BigDecimal integer when integer.scale() == 0 ->
          MixedArithmetic.smallest(integer.toBigInteger());
      case BigDecimal decimal -> decimal.doubleValue();
      default -> node;
    };
  }
}

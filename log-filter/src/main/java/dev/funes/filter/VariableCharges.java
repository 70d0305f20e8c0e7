package dev.funes.filter;

import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.common.ast.CelMutableExpr;
import dev.cel.common.ast.CelMutableExpr.CelMutableCall;
import dev.cel.common.values.CelByteString;
import dev.cel.runtime.CelFunctionBinding;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Charges for each use of a variable that {@link RecordVariables} does not charge in full, such as
 * that of a loop. CEL visits all of a value whenever it reads the variable.
 */
final class VariableCharges {
  /** Returns its argument. Users cannot type the name. */
  private static final String FUNCTION = "charged?";

  /** Above the ids that the parser assigns. */
  private static final long FIRST_ID = 1L << 20;

  static final int NODE_COST = 8;
  private static final int CHARS_PER_COST = 8;

  /** Ends an evaluation. CEL would absorb an exception, and continue its loop. */
  static final class Abort extends Error {
    private static final long serialVersionUID = 1;

    Abort(FilterCostException cause) {
      super(cause);
    }
  }

  private VariableCharges() {}

  /** Wraps each use of these variables, and of those of loops, in a call that charges. */
  static void insert(CelMutableExpr expr, Set<String> variables) {
    if (expr.getKind() == Kind.COMPREHENSION) {
      insert(expr.comprehension().iterRange(), variables);
      Set<String> inner = new HashSet<>(variables);
      inner.add(expr.comprehension().iterVar());
      insert(expr.comprehension().loopStep(), inner);
    } else if (expr.getKind() == Kind.IDENT && variables.contains(expr.ident().name())) {
      expr.setCall(
          CelMutableCall.create(FUNCTION, CelMutableExpr.ofIdent(expr.id(), expr.ident().name())));
      expr.setId(FIRST_ID + expr.id());
    } else {
      FilterCompilation.children(expr).forEach(child -> insert(child, variables));
    }
  }

  @SuppressWarnings("Immutable") // It charges the budget of its filter, which has one thread.
  static Set<CelFunctionBinding> bindings(EvaluationBudget budget) {
    return CelFunctionBinding.fromOverloads(
        FUNCTION,
        CelFunctionBinding.from(
            FUNCTION,
            Object.class,
            value -> {
              try {
                budget.chargeOverhead(cost(value));
                return value;
              } catch (FilterCostException e) {
                throw new Abort(e);
              }
            }));
  }

  static long cost(Object value) {
    return NODE_COST
        + switch (value) {
          case String text -> (long) text.length() / CHARS_PER_COST;
          case CelByteString bytes -> (long) bytes.size() / CHARS_PER_COST;
          case List<?> items -> sum(items);
          case Map<?, ?> fields -> sum(fields.values());
          default -> 0L;
        };
  }

  private static long sum(Collection<?> values) {
    long total = 0;
    for (Object value : values) {
      total += cost(value);
    }
    return total;
  }
}

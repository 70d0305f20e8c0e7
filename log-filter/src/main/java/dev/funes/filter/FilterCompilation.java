package dev.funes.filter;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelMutableAst;
import dev.cel.common.CelValidationException;
import dev.cel.common.CelValidationResult;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.common.ast.CelMutableExpr;
import dev.cel.common.ast.CelReference;
import dev.cel.compiler.CelCompiler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Parses and type-checks one expression, with two departures from CEL.
 *
 * <p>All numbers have one type. The checker sees a copy of the tree in which each number is an int,
 * and {@link NumericOperators} decides by the actual values when the filter runs.
 *
 * <p>A key, value or header that is compared with {@code null} is read from a variable that can be
 * null. Everywhere else, null reads as empty.
 */
final class FilterCompilation {
  private static final Map<String, String> NULLABLE =
      Map.of(
          "key", FilterLanguage.NULLABLE_KEY,
          "key_bytes", FilterLanguage.NULLABLE_KEY,
          "value", FilterLanguage.NULLABLE_VALUE,
          "value_bytes", FilterLanguage.NULLABLE_VALUE);

  private final LargeLiterals source;
  private final Set<Long> dispatchedByValue = new HashSet<>();

  private FilterCompilation(LargeLiterals source) {
    this.source = source;
  }

  /**
   * Returns the checked tree.
   *
   * @throws InvalidFilterException for the first syntax or type error
   */
  static CelAbstractSyntaxTree compile(LargeLiterals source) {
    return new FilterCompilation(source).compile();
  }

  private CelAbstractSyntaxTree compile() {
    CelCompiler compiler = FilterLanguage.compiler(source.values().keySet());
    CelAbstractSyntaxTree parsed = require(compiler.parse(source.text()));
    CelMutableAst tree = CelMutableAst.fromCelAst(parsed);
    rewriteNullChecks(tree.expr(), Set.of());
    CelMutableAst charged = CelMutableAst.fromCelAst(tree.toParsedAst());
    VariableCharges.insert(charged.expr(), Set.of("headers"));
    CelAbstractSyntaxTree runnable = charged.toParsedAst();

    makeNumbersInts(tree.expr());
    CelAbstractSyntaxTree checked =
        require(
            compiler.check(
                CelAbstractSyntaxTree.newParsedAst(
                    tree.toParsedAst().getExpr(), parsed.getSource())));
    Map<Long, CelReference> references = new HashMap<>(checked.getReferenceMap());
    references.keySet().removeAll(dispatchedByValue);
    return CelAbstractSyntaxTree.newCheckedAst(
        runnable.getExpr(), parsed.getSource(), references, checked.getTypeMap());
  }

  private CelAbstractSyntaxTree require(CelValidationResult result) {
    try {
      return result.getAst();
    } catch (CelValidationException e) {
      throw CompileProblem.of(e.getErrors().getFirst(), source);
    }
  }

  private void makeNumbersInts(CelMutableExpr expr) {
    if (isConstant(expr, CelConstant.Kind.DOUBLE_VALUE)
        || isConstant(expr, CelConstant.Kind.UINT64_VALUE)) {
      expr.setConstant(CelConstant.ofValue(0L));
    } else if (expr.getKind() == Kind.CALL
        && NumericOperators.NAMES.contains(expr.call().function())) {
      dispatchedByValue.add(expr.id());
      if (List.of("double", "uint").contains(expr.call().function())) {
        expr.call().setFunction("int");
      }
    }
    children(expr).forEach(this::makeNumbersInts);
  }

  /** A loop variable hides the record's variable of the same name. */
  private static void rewriteNullChecks(CelMutableExpr expr, Set<String> loopVariables) {
    if (expr.getKind() == Kind.COMPREHENSION) {
      rewriteNullChecks(expr.comprehension().iterRange(), loopVariables);
      Set<String> inner = new HashSet<>(loopVariables);
      inner.add(expr.comprehension().iterVar());
      rewriteNullChecks(expr.comprehension().loopStep(), inner);
      return;
    }
    List<CelMutableExpr> children = children(expr);
    if ((isCall(expr, "_==_") || isCall(expr, "_!=_"))
        && children.stream().anyMatch(side -> isConstant(side, CelConstant.Kind.NULL_VALUE))) {
      children.forEach(side -> makeNullable(side, loopVariables));
    }
    children.forEach(child -> rewriteNullChecks(child, loopVariables));
  }

  private static void makeNullable(CelMutableExpr side, Set<String> loopVariables) {
    boolean isMember = side.getKind() == Kind.SELECT || isCall(side, "_[_]");
    CelMutableExpr variable = isMember ? children(side).getFirst() : side;
    if (variable.getKind() == Kind.IDENT && !loopVariables.contains(variable.ident().name())) {
      String name = variable.ident().name();
      Map<String, String> names =
          isMember ? Map.of("headers", FilterLanguage.NULLABLE_HEADERS) : NULLABLE;
      variable.ident().setName(names.getOrDefault(name, name));
    }
  }

  private static boolean isCall(CelMutableExpr expr, String function) {
    return expr.getKind() == Kind.CALL && expr.call().function().equals(function);
  }

  private static boolean isConstant(CelMutableExpr expr, CelConstant.Kind kind) {
    return expr.getKind() == Kind.CONSTANT && expr.constant().getKind() == kind;
  }

  static List<CelMutableExpr> children(CelMutableExpr expr) {
    List<CelMutableExpr> children = new ArrayList<>();
    switch (expr.getKind()) {
      case SELECT -> children.add(expr.select().operand());
      case CALL -> {
        expr.call().target().ifPresent(children::add);
        children.addAll(expr.call().args());
      }
      case LIST -> children.addAll(expr.list().elements());
      case MAP ->
          expr.map()
              .entries()
              .forEach(entry -> children.addAll(List.of(entry.key(), entry.value())));
      case COMPREHENSION -> {
        // The other parts of a loop come from its macro and hold nothing that a user wrote.
        children.add(expr.comprehension().iterRange());
        children.add(expr.comprehension().loopStep());
      }
      case IDENT, CONSTANT, STRUCT, NOT_SET -> {}
    }
    return children;
  }
}

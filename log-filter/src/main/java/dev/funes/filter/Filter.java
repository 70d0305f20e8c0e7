package dev.funes.filter;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelErrorCode;
import dev.cel.common.ast.CelReference;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.Program;
import dev.funes.memory.LargeParses;
import dev.funes.record.LogRecord;
import dev.funes.record.SchemaFrame;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A compiled expression that selects records.
 *
 * <p>Not thread-safe; compile one for each thread.
 */
public final class Filter {
  /** The longest expression, in characters. */
  public static final int EXPRESSION_CHARS_MAX = FilterLanguage.EXPRESSION_CHARS_MAX;

  /** See {@link #asWritten}. It is a comment in CEL. */
  private static final String AS_WRITTEN = " // as written";

  /** The result of an expression for one record. */
  public enum Result {
    MATCH,

    /** The expression is false, or needs a field, header or value that is missing or null. */
    NO_MATCH,

    /** A value is not JSON or has the wrong type, or an operation fails. It might have matched. */
    ERROR,
    /** The value has a schema but cannot be decoded, so the record might have matched. */
    UNDECODABLE
  }

  private final String expression;
  private final Program program;
  private final EvaluationBudget budget;
  private final NumericOperators operators;
  private final ValueDecoder decoder;
  private final ValueDecoder fieldDecoder;
  private final @Nullable Set<String> jsonFields;
  private final Map<String, Number> literals;
  private final Set<String> references;
  private final @Nullable RequiredKeys requiredKeys;
  private boolean lackedData;

  private Filter(
      String expression,
      Program program,
      EvaluationBudget budget,
      NumericOperators operators,
      ValueDecoder decoder,
      @Nullable Set<String> jsonFields,
      Map<String, Number> literals,
      Set<String> references,
      @Nullable RequiredKeys requiredKeys) {
    this.expression = expression;
    this.program = program;
    this.budget = budget;
    this.operators = operators;
    this.decoder =
        references.contains(FilterLanguage.KEY_JSON) ? decoder.withCurrentSemantics() : decoder;
    Set<String> words = Set.copyOf(List.of(expression.split("[^\\w#]+", -1)));
    this.fieldDecoder =
        expression.endsWith(AS_WRITTEN)
            ? this.decoder
            : this.decoder.throughLatest(words::contains);
    this.jsonFields = jsonFields;
    this.literals = literals;
    this.references = references;
    this.requiredKeys = requiredKeys;
  }

  /**
   * Compiles an expression.
   *
   * @throws InvalidFilterException if it is invalid or exceeds a limit
   */
  public static Filter compile(String expression) {
    return compile(expression, ValueDecoder.NONE);
  }

  /** Like {@link #compile(String)}, with a decoder for keys and values. */
  public static Filter compile(String expression, ValueDecoder decoder) {
    if (expression.isBlank()) {
      throw new InvalidFilterException(1, 1, "the expression is empty");
    }
    String text =
        expression.endsWith(AS_WRITTEN)
            ? expression.substring(0, expression.length() - AS_WRITTEN.length())
            : expression;
    int length = text.codePointCount(0, text.length());
    if (length > EXPRESSION_CHARS_MAX) {
      throw new InvalidFilterException(
          1,
          1,
          "the expression has %d characters; the limit is %d"
              .formatted(length, EXPRESSION_CHARS_MAX));
    }
    LargeLiterals source = LargeLiterals.of(text);
    CelAbstractSyntaxTree ast = FilterCompilation.compile(source);
    Set<String> jsonFields = ExpressionRules.check(ast);
    Set<String> references =
        ast.getReferenceMap().values().stream().map(CelReference::name).collect(Collectors.toSet());
    EvaluationBudget budget = new EvaluationBudget();
    NumericOperators operators = FilterLanguage.operators(budget);
    try {
      Program program = FilterLanguage.runtime(budget, operators).createProgram(ast);
      return new Filter(
          expression,
          program,
          budget,
          operators,
          decoder,
          jsonFields,
          source.values(),
          references,
          RequiredKeys.of(ast.getExpr()));
    } catch (CelEvaluationException e) {
      throw new InvalidFilterException(1, 1, CompileProblem.UNSUPPORTED);
    }
  }

  /**
   * Returns the expression that reads each record with its own version of the schema. A stored
   * filter does that, so that a new version cannot change what it selects.
   */
  public static String asWritten(String expression) {
    return expression.isBlank() || expression.endsWith(AS_WRITTEN)
        ? expression
        : expression + AS_WRITTEN;
  }

  /** An expression that is true for the records with exactly this key. */
  public static String keyIs(byte[] key) {
    StringBuilder literal = new StringBuilder();
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(key)).toString();
      if (!text.isEmpty() && !SchemaFrame.isIn(key)) {
        text.chars().forEach(each -> append(literal, (char) each));
        return "key == \"" + literal + '"';
      }
    } catch (CharacterCodingException notText) {
      // Compare the bytes instead.
    }
    for (byte each : key) {
      literal.append("\\x%02x".formatted(each));
    }
    return "key_bytes == b\"" + literal + '"';
  }

  private static void append(StringBuilder literal, char each) {
    if (each == '"' || each == '\\') {
      literal.append('\\').append(each);
    } else if (Character.isISOControl(each)) {
      literal.append("\\u%04x".formatted((int) each));
    } else {
      literal.append(each);
    }
  }

  /** True if the expression uses the variable {@code json}, which a schema may decode. */
  public boolean readsJson() {
    return jsonFields == null || !jsonFields.isEmpty();
  }

  /** True if the expression uses the variable {@code search_text}. */
  public boolean readsSearchText() {
    return references.contains(SearchText.VARIABLE);
  }

  /** True if the expression uses the text of the variable {@code key}. */
  public boolean readsKey() {
    return references.contains("key");
  }

  /** True if the expression uses the variable {@code key_json}. */
  public boolean readsKeyJson() {
    return references.contains(FilterLanguage.KEY_JSON);
  }

  /** Returns null if a record with any key might match. */
  public @Nullable RequiredKeys requiredKeys() {
    return requiredKeys;
  }

  /** Returns the source text. */
  public String expression() {
    return expression;
  }

  /**
   * Returns true if the record matches. A record that lacks a field, or has one of another type,
   * does not.
   *
   * @throws FilterCostException if the evaluation exceeds a limit
   * @throws SchemaUnavailableException if the result depends on a schema that may exist
   */
  public boolean matches(String topic, int partition, LogRecord record) {
    return run(variables(topic, partition, record)) == Result.MATCH;
  }

  /** Like {@link #matches}, but reports why a record does not match. */
  public Result evaluate(String topic, int partition, LogRecord record) {
    RecordVariables variables = variables(topic, partition, record);
    Result result = run(variables);
    // A field that is null is as good as missing. CEL takes it for one of the wrong type.
    if (result == Result.ERROR && variables.hideNulls() && run(variables) == Result.NO_MATCH) {
      lackedData = true;
      return Result.NO_MATCH;
    }
    return result;
  }

  /** True if the last {@link #evaluate} gave NO_MATCH because of something missing or null. */
  public boolean lackedData() {
    return lackedData;
  }

  private RecordVariables variables(String topic, int partition, LogRecord record) {
    return new RecordVariables(
        topic, partition, record, jsonFields, literals, budget, decoder, fieldDecoder);
  }

  private Result run(RecordVariables variables) {
    budget.refill();
    operators.reset();
    Object value = null;
    boolean lacksData = false;
    try {
      value = program.eval(variables);
    } catch (CelEvaluationException e) {
      if (e.getErrorCode() == CelErrorCode.ITERATION_BUDGET_EXCEEDED) {
        throw variables.exceeds(FilterLanguage.ITERATIONS_MAX + " loop iterations");
      }
      lacksData =
          e.getErrorCode() == CelErrorCode.ATTRIBUTE_NOT_FOUND
              || e.getErrorCode() == CelErrorCode.INDEX_OUT_OF_BOUNDS;
    } catch (FilterCostException | SchemaUnavailableException | VariableCharges.Abort e) {
      // Reported below.
    } finally {
      LargeParses.endTurn();
    }
    if (budget.isExhausted()) {
      throw variables.exceeds(budget.exceededLimit());
    }
    lackedData = lacksData;
    if (value instanceof Boolean matched) {
      return matched ? Result.MATCH : Result.NO_MATCH;
    }
    variables.requireRead();
    if (variables.isUndecodable()) {
      return Result.UNDECODABLE;
    }
    // Of several errors, CEL reports only the first.
    return lacksData && !operators.hasMismatch() && !variables.isNotJson()
        ? Result.NO_MATCH
        : Result.ERROR;
  }
}

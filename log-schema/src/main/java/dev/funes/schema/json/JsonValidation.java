package dev.funes.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Error;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.path.NodePath;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.LimitException;
import dev.funes.schema.SafeText;
import dev.funes.schema.common.WorkBudget;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** One run of the JSON Schema validator, which pays for every keyword and every error. */
final class JsonValidation extends ExecutionContext {
  /** The library gives a pattern no access to the run that uses it. */
  private static final ScopedValue<WorkBudget> BUDGET = ScopedValue.newInstance();

  private static final int SCHEMA_DEPTH_MAX = 400;
  // Errors and annotations stay in memory until the run ends.
  private static final int STEPS_PER_OBJECT = 20;
  private static final ExecutionConfig CONFIG =
      ExecutionConfig.builder().locale(Locale.ROOT).formatAssertionsEnabled(false).build();

  private final WorkBudget budget;

  private JsonValidation(WorkBudget budget) {
    super(CONFIG);
    this.budget = budget;
  }

  static void check(Schema schema, JsonNode value, WorkBudget budget) {
    List<Error> errors = errors(schema, value, budget);
    if (errors.isEmpty()) {
      return;
    }
    // Among the failed branches of anyOf or oneOf, the one that got furthest is the likely intent.
    Error error =
        Collections.max(
            errors, Comparator.comparingInt(each -> each.getInstanceLocation().getNameCount()));
    var problem = new InvalidValueException(SafeText.sentence(error.getMessage()));
    if (error.getProperty() != null
        && Set.of("required", "additionalProperties").contains(error.getKeyword())) {
      String reason =
          error.getKeyword().equals("required")
              ? "the required field is missing"
              : "the schema has no such field";
      problem = new InvalidValueException(reason).in(error.getProperty());
    }
    NodePath path = error.getInstanceLocation();
    for (int i = path.getNameCount() - 1; i >= 0; i--) {
      problem =
          path.getElement(i) instanceof Integer index
              ? problem.at(index)
              : problem.in(path.getName(i));
    }
    throw problem;
  }

  static List<Error> errors(Schema schema, JsonNode value, WorkBudget budget) {
    var run = new JsonValidation(budget);
    try {
      ScopedValue.where(BUDGET, budget).run(() -> schema.validate(run, value));
    } catch (InvalidValueException e) {
      throw e;
    } catch (RuntimeException e) {
      // The target of a dynamic reference is compiled only now, and may be any part of a schema.
      throw new InvalidValueException("the schema cannot be applied: " + SafeText.of(e));
    }
    return run.getErrors();
  }

  /** Tests a text against one of the schema's patterns. */
  static boolean matches(Schema schema, String pattern, String text, WorkBudget budget) {
    var patterns =
        schema.getSchemaContext().getSchemaRegistryConfig().getRegularExpressionFactory();
    return ScopedValue.where(BUDGET, budget)
        .call(() -> patterns.getRegularExpression(pattern).matches(text));
  }

  /** Charges the run of the current thread. */
  static void spend(long steps) {
    BUDGET.get().spend(steps);
  }

  @Override
  public void evaluationPathAddLast(String segment) {
    step();
    super.evaluationPathAddLast(segment);
  }

  @Override
  public void evaluationPathAddLast(int segment) {
    step();
    super.evaluationPathAddLast(segment);
  }

  @Override
  public void addError(Error error) {
    budget.spend(STEPS_PER_OBJECT);
    super.addError(error);
  }

  private void step() {
    if (getEvaluationSchema().size() > SCHEMA_DEPTH_MAX) {
      throw new LimitException(
          "subschemas and $ref are nested deeper than " + SCHEMA_DEPTH_MAX + " levels");
    }
    budget.spend(
        isUnevaluatedPropertiesPresent() || isUnevaluatedItemsPresent() ? STEPS_PER_OBJECT : 1);
  }
}

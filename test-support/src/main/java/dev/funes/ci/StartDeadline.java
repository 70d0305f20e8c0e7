package dev.funes.ci;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Keeps JUnit from starting a test class after a deadline, and lists the class in a file. A class
 * that has started runs to its end, so the deadline hides neither a failure nor a test that hangs.
 */
public final class StartDeadline implements ExecutionCondition {
  /** The configuration parameter for the deadline, in the format of {@link Instant}. */
  static final String DEADLINE = "funes.test.deadline";

  /** The configuration parameter for the file, which must exist. */
  static final String NOT_STARTED_FILE = "funes.test.notStartedFile";

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    boolean isTopLevelClass = context.getParent().equals(Optional.of(context.getRoot()));
    Optional<Instant> deadline = context.getConfigurationParameter(DEADLINE).map(Instant::parse);
    if (!isTopLevelClass || deadline.isEmpty() || Instant.now().isBefore(deadline.get())) {
      return ConditionEvaluationResult.enabled("it starts in time");
    }
    try {
      Files.writeString(
          Path.of(context.getConfigurationParameter(NOT_STARTED_FILE).orElseThrow()),
          context.getRequiredTestClass().getName() + "\n",
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ConditionEvaluationResult.disabled("the time budget is used");
  }
}

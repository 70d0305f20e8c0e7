package dev.funes.schema.common;

import dev.funes.schema.InvalidSchemaException;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.SchemaLimits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Runs work on a thread with a large stack. The libraries follow references between types
 * recursively, so their depth is bounded only by the size of a schema. The result must not depend
 * on the stack that a caller has left. Pages of the stack take memory only while they are used.
 */
public final class DeepStack {
  private static final long STACK_BYTES = 256L * SchemaLimits.TOTAL_BYTES_MAX;

  private DeepStack() {}

  /** Waits for {@code work}, and reports a limit that it exceeds as a problem of the schema. */
  public static <T> T call(Supplier<T> work) {
    var thread = Thread.ofPlatform().name("funes-schema").daemon().stackSize(STACK_BYTES);
    try {
      return CompletableFuture.supplyAsync(work, thread::start).join();
    } catch (CompletionException e) {
      throw switch (e.getCause()) {
        case InvalidValueException invalid -> new InvalidSchemaException(invalid.getMessage());
        case StackOverflowError _ -> new InvalidSchemaException(WorkBudget.tooDeep().getMessage());
        case RuntimeException failure -> failure;
        case null, default -> e;
      };
    }
  }
}

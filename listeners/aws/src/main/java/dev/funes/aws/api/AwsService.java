package dev.funes.aws.api;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A service on the AWS port. Thread-safe. */
public interface AwsService extends AutoCloseable {
  /** One action. It is called on an event loop and must not block. It may throw. */
  interface Action {
    CompletableFuture<ActionResult> run(AwsCall call);
  }

  /** The name in ARNs, signatures and metrics, such as {@code sqs}. */
  String name();

  /** The {@code Version} parameter of the query protocol. */
  String version();

  String xmlNamespace();

  /** What precedes the action in {@code X-Amz-Target}; empty without the JSON protocol. */
  default Optional<String> jsonTarget() {
    return Optional.empty();
  }

  /** The actions by name. It is called once. */
  Map<String, Action> actions();

  /** Returns the response to a failed action. */
  default AwsException explain(Throwable failure) {
    return AwsException.from(failure);
  }

  /** True for an action that a link in a message invokes, and whose token is its credential. */
  default boolean allowsUnsigned(String action) {
    return false;
  }

  /** True for an action that is harmless if a page of another site makes a browser GET it. */
  default boolean allowsPlainGet(String action) {
    return action.startsWith("List") || action.startsWith("Get");
  }

  @Override
  default void close() {}
}

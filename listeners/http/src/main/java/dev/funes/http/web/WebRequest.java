package dev.funes.http.web;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.RequestContext;
import dev.funes.broker.ResponseMemory;
import dev.funes.broker.Retry;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A request with its complete body. Methods that parse input throw {@link HttpProblem}. */
public final class WebRequest {
  /** How long a handler waits for the broker. */
  public static final int WAIT_SECONDS_MAX = 30;

  /** How long {@link #call} retries. An election takes less. */
  private static final Retry RETRY = Retry.forMillis(5_000);

  private final HttpCaller caller;
  private final Map<String, String> pathParameters;
  private final Map<String, List<String>> query;
  private final List<Map.Entry<String, String>> headers;
  private final byte[] body;
  private final IntConsumer reserve;
  private final ResponseMemory responseMemory;
  private final List<CompletableFuture<?>> endings;

  /**
   * Creates a request.
   *
   * @param reserve counts further bytes of heap until the request ends, or throws
   * @param endings one of them completes when the client has gone or the node stops
   */
  public WebRequest(
      HttpCaller caller,
      Map<String, String> pathParameters,
      Map<String, List<String>> query,
      List<Map.Entry<String, String>> headers,
      byte[] body,
      IntConsumer reserve,
      ResponseMemory responseMemory,
      List<CompletableFuture<?>> endings) {
    this.caller = caller;
    this.pathParameters = pathParameters;
    this.query = query;
    this.headers = headers;
    this.body = body;
    this.reserve = reserve;
    this.responseMemory = responseMemory;
    this.endings = endings;
  }

  public HttpCaller caller() {
    return caller;
  }

  /** On a public route, this rejects a TLS client that has no valid credentials. */
  public RequestContext context() {
    return caller.context();
  }

  /** Returns the decoded segment that matched {@code {name}}. */
  public String path(String name) {
    return Objects.requireNonNull(pathParameters.get(name), name);
  }

  /** Rejects the request if it has a query parameter other than these. */
  public void allowQuery(String... names) {
    List<String> allowed = List.of(names);
    for (String name : query.keySet()) {
      if (!allowed.contains(name)) {
        throw HttpProblem.invalid(
            name,
            "unknown query parameter '%s'; allowed: %s"
                .formatted(name, allowed.isEmpty() ? "none" : String.join(", ", allowed)));
      }
    }
  }

  public List<String> queryAll(String name) {
    return query.getOrDefault(name, List.of());
  }

  /** Rejects a parameter that occurs twice. */
  public Optional<String> query(String name) {
    List<String> values = queryAll(name);
    if (values.size() > 1) {
      throw HttpProblem.invalid(name, name + " must be given only once");
    }
    return values.stream().findFirst();
  }

  public long queryLong(String name, long min, long max, long absent) {
    return query(name).map(text -> number(name, text, min, max)).orElse(absent);
  }

  /** A parameter without a value is true. */
  public boolean queryFlag(String name) {
    String text = query(name).orElse("false");
    return switch (text) {
      case "", "true" -> true;
      case "false" -> false;
      default ->
          throw HttpProblem.invalid(name, name + " must be true or false, was '" + text + "'");
    };
  }

  /** Returns the first header of this name, in any case. */
  public Optional<String> header(String name) {
    return headers.stream()
        .filter(header -> header.getKey().equalsIgnoreCase(name))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  public List<Map.Entry<String, String>> headers() {
    return headers;
  }

  /** The content type in lower case, without parameters; empty if there is none. */
  public String mediaType() {
    return header("Content-Type")
        .orElse("")
        .replaceFirst(";.*", "")
        .strip()
        .toLowerCase(Locale.ROOT);
  }

  public byte[] body() {
    return body;
  }

  /** Parses the body as JSON, whatever its content type. Unknown fields are rejected. */
  public <T> T json(Class<T> type) {
    return ApiJson.read(body, type, reserve);
  }

  /**
   * Cancels the operation if the client goes or the node stops first, and then returns {@code
   * none}.
   */
  public <T> CompletableFuture<T> whileConnected(CompletableFuture<T> operation, T none) {
    // Unlike a callback on an ending, anyOf leaves nothing behind when the operation completes.
    CompletableFuture<?>[] all =
        Stream.concat(Stream.of(operation), endings.stream()).toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.anyOf(all)
        .thenCompose(
            _ -> operation.cancel(false) ? CompletableFuture.completedFuture(none) : operation);
  }

  /** Counts records until the response is written. */
  public ResponseMemory responseMemory() {
    return responseMemory;
  }

  /** Waits for an operation of the broker, and throws its error. */
  public <T> T await(CompletableFuture<T> operation) {
    return result(operation);
  }

  /** Like {@link #await}, for code that has no request. */
  public static <T> T result(CompletableFuture<T> operation) {
    try {
      return operation.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new BrokerException(BrokerErrors.from(e));
    } catch (TimeoutException e) {
      throw new BrokerException(
          BrokerErrors.unknownOutcome("no result after " + WAIT_SECONDS_MAX + " seconds"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BrokerException(BrokerErrors.unknownOutcome("the node is shutting down"));
    }
  }

  /**
   * Like {@link #await}, but repeats the operation for a few seconds while the broker rejects it
   * without effect, as during an election. The supplier must start only one change.
   */
  public <T> T call(Supplier<CompletableFuture<T>> operation) {
    return RETRY.nonIdempotentBlocking(() -> await(operation.get()));
  }

  public static long number(String name, String text, long min, long max) {
    try {
      long value = Long.parseLong(text);
      if (value >= min && value <= max) {
        return value;
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw HttpProblem.invalid(
        name, "%s must be an integer from %d to %d, was '%s'".formatted(name, min, max, text));
  }
}

package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.http.web.Request;
import dev.funes.proto.v1.GroupSummary;
import dev.funes.proto.v1.ListGroupsRequest;
import dev.funes.proto.v1.ListGroupsResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Reads what a response can do without, so that a dead node or a lost quorum delays it little. */
final class BestEffort {
  private static final long WAIT_MILLIS_MAX = 1_500;
  private static final long PAUSE_MILLIS = 100;
  private static final Set<ErrorCode> TRANSIENT =
      Set.of(
          ErrorCode.UNAVAILABLE, ErrorCode.NOT_LEADER, ErrorCode.RETRY, ErrorCode.UNKNOWN_OUTCOME);

  private BestEffort() {}

  /** Returns empty if the cluster stays unavailable for a moment, and throws any other error. */
  static <T> Optional<T> read(Request request, Supplier<CompletableFuture<T>> operation) {
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS_MAX);
    for (long leftMillis = WAIT_MILLIS_MAX;
        leftMillis > 0;
        leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime())) {
      try {
        return request.await(
            operation
                .get()
                .thenApply(Optional::of)
                .completeOnTimeout(Optional.empty(), leftMillis, TimeUnit.MILLISECONDS));
      } catch (BrokerException e) {
        if (!TRANSIENT.contains(e.error().code())) {
          throw e;
        }
      }
      try {
        Thread.sleep(PAUSE_MILLIS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        break;
      }
    }
    return Optional.empty();
  }

  /** The current consumer groups, ordered by name; empty if a coordinator does not respond. */
  static Optional<List<GroupSummary>> groups(Broker broker, Request request) {
    return read(
            request,
            () -> broker.groups().list(request.context(), ListGroupsRequest.getDefaultInstance()))
        .map(ListGroupsResponse::getGroupsList);
  }
}

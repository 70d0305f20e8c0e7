package dev.funes.client;

import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.LoginServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends unary requests to any node, and retries transient failures on other nodes. Thread-safe;
 * calls block.
 */
final class UnaryCalls {
  // The timeout if every address refuses connections, which is more often a typo than an outage.
  private static final long UNREACHABLE_MILLIS_MAX = 3_000;
  private static final long ATTEMPT_MILLIS_MIN = 1_000;
  // A node waits for up to two seconds for the status of the other nodes.
  private static final long STATUS_ATTEMPT_MILLIS_MIN = 2_500;
  private static final long PROBE_ATTEMPT_MILLIS = 20_000;
  private static final int ATTEMPTS_IN_TIMEOUT = 3;
  private static final long PAUSE_MILLIS_MIN = 20;
  private static final long PAUSE_MILLIS_MAX = 500;
  private static final DescribeClusterRequest ADDRESSES =
      DescribeClusterRequest.newBuilder().setAddressesOnly(true).build();

  private final NodeConnections connections;
  private final Duration timeout;
  private final WaitListener listener;

  UnaryCalls(NodeConnections connections, Duration timeout) {
    this.listener = connections.waitListener();
    this.connections = connections;
    this.timeout = timeout;
  }

  /**
   * A response or a permanent error.
   *
   * @param maybeRepeated true if an earlier attempt may have been applied
   */
  record Result<A>(@Nullable A value, @Nullable CallFailure failure, boolean maybeRepeated) {
    boolean failedWith(ErrorCode code) {
      return failure != null && failure.code() == code;
    }

    /** Returns the response, or throws the error. */
    A get() {
      if (value == null) {
        throw exception();
      }
      return value;
    }

    FunesException exception() {
      if (failure == null) {
        throw new IllegalStateException("the call did not fail");
      }
      return failure.exception();
    }
  }

  /** Sends an idempotent request. */
  <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
    return callUntil(method, request, result -> Optional.empty());
  }

  /**
   * Sends an idempotent request, and also retries if the response contains a transient failure.
   *
   * @param findTransient extracts such a failure from a response
   */
  <Q, A> A callUntil(
      MethodDescriptor<Q, A> method, Q request, Function<A, Optional<CallFailure>> findTransient) {
    return execute(method, request, true, ATTEMPTS_IN_TIMEOUT, findTransient).get();
  }

  /** Like {@link #call}, with longer attempts for a node that itself waits for other nodes. */
  <Q, A> A callSlow(MethodDescriptor<Q, A> method, Q request) {
    return execute(method, request, true, 2, result -> Optional.empty()).get();
  }

  DescribeClusterResponse describeCluster() {
    long started = System.nanoTime();
    DescribeClusterResponse first =
        callAskingPeers(
            ClusterServiceGrpc.getDescribeClusterMethod(),
            DescribeClusterRequest.getDefaultInstance());
    return MajorityView.of(first, connections, timeout.toMillis() - elapsedMillis(started));
  }

  /** Like {@link #call}, in attempts that outlast a node's wait for a silent peer. */
  <Q, A> A callAskingPeers(MethodDescriptor<Q, A> method, Q request) {
    int attempts =
        (int)
            Math.max(
                1, Math.min(timeout.toMillis() / STATUS_ATTEMPT_MILLIS_MIN, ATTEMPTS_IN_TIMEOUT));
    return execute(method, request, true, attempts, result -> Optional.empty()).get();
  }

  <Q, A> Result<A> execute(MethodDescriptor<Q, A> method, Q request, boolean repeatable) {
    return execute(method, request, repeatable, ATTEMPTS_IN_TIMEOUT, result -> Optional.empty());
  }

  /** Like {@link #executeOnce}, but throws the error. */
  <Q, A> A callOnce(MethodDescriptor<Q, A> method, Q request) {
    return executeOnce(method, request).get();
  }

  /** Sends a slow, non-idempotent request. An attempt that may have been applied is not retried. */
  <Q, A> Result<A> executeOnce(MethodDescriptor<Q, A> method, Q request) {
    return execute(method, request, false, 1, result -> Optional.empty());
  }

  /**
   * Sends a request whose work grows with the cluster. A cheap, idempotent probe finds a working
   * node, which then gets the rest of the timeout, because another would have to start over.
   * Keepalive pings detect a node that dies meanwhile.
   */
  <P, Q, A> Result<A> executeLong(
      MethodDescriptor<P, ?> probeMethod,
      P probe,
      MethodDescriptor<Q, A> method,
      Q request,
      boolean repeatable) {
    long started = System.nanoTime();
    long fitting = Math.min(timeout.toMillis() / PROBE_ATTEMPT_MILLIS, Integer.MAX_VALUE);
    int attempts = (int) Math.max(ATTEMPTS_IN_TIMEOUT, fitting);
    Result<?> probed = execute(probeMethod, probe, true, attempts, result -> Optional.empty());
    if (probed.failure() != null) {
      return new Result<>(null, probed.failure(), false);
    }
    try {
      return new UnaryCalls(connections, timeout.minusMillis(elapsedMillis(started)))
          .execute(method, request, repeatable, 1, result -> Optional.empty());
    } catch (FunesException e) {
      boolean isOver = elapsedMillis(started) + PAUSE_MILLIS_MAX >= timeout.toMillis();
      throw isOver && e.code() == ErrorCode.UNREACHABLE ? timedOut(CallFailure.of(e)) : e;
    }
  }

  /**
   * Sends a request. Returns a permanent error in the result, and throws a transient one on
   * timeout.
   *
   * @param repeatable whether to retry after an attempt that may have been applied
   * @param attempts how many attempts without a response must fit in the timeout
   */
  private <Q, A> Result<A> execute(
      MethodDescriptor<Q, A> method,
      Q request,
      boolean repeatable,
      int attempts,
      Function<A, Optional<CallFailure>> findTransient) {
    try (CallWait wait = new CallWait(connections, listener)) {
      return retry(method, request, repeatable, attempts, findTransient, wait);
    }
  }

  private <Q, A> Result<A> retry(
      MethodDescriptor<Q, A> method,
      Q request,
      boolean repeatable,
      int attempts,
      Function<A, Optional<CallFailure>> findTransient,
      CallWait wait) {
    long started = System.nanoTime();
    Set<ServerAddress> tried = new LinkedHashSet<>();
    boolean maybeApplied = false;
    boolean reached = false;
    CallFailure previous = null;
    for (int failures = 1; ; failures++) {
      ServerAddress address = connections.next();
      tried.add(address);
      ManagedChannel channel = connections.channel(address);
      wait.trying(address, channel);
      CallFailure failure;
      try {
        A value =
            ClientCalls.blockingUnaryCall(channel, method, options(started, attempts), request);
        Optional<CallFailure> transientFailure = findTransient.apply(value);
        if (transientFailure.isEmpty()) {
          connections.succeeded(address);
          // Without credentials, the node would count a discovery as a failed login.
          if (!LoginServiceGrpc.SERVICE_NAME.equals(method.getServiceName())) {
            discoverNodes(channel);
          }
          return new Result<>(value, null, maybeApplied);
        }
        failure = transientFailure.get();
      } catch (StatusRuntimeException e) {
        failure = CallFailure.of(e);
      }
      if (failure.fromNode()) {
        connections.succeeded(address);
        reached = true;
      } else {
        connections.failed(address, failure.isConnectionRefused());
      }
      if (!failure.isTransient()) {
        boolean mayHaveChanged = maybeApplied && ChangingCalls.contains(method, request);
        return new Result<>(
            null, mayHaveChanged ? failure.afterUnknownAttempt() : failure, maybeApplied);
      }
      wait.failed(address, failure);
      connections.deprioritize(address);
      maybeApplied |= failure.isAmbiguous();
      if (maybeApplied && !repeatable) {
        throw FunesException.unconfirmed(ErrorCode.UNKNOWN_OUTCOME, failure);
      }
      try {
        pause(started, failures, tried, reached, failure);
      } catch (FunesException gaveUp) {
        if (maybeApplied && ChangingCalls.contains(method, request)) {
          throw FunesException.unconfirmed(gaveUp.code(), failure);
        }
        // The last attempt may have had only milliseconds, so the response before it says more.
        boolean ranOut =
            failure.code() == ErrorCode.TIMEOUT && !Thread.currentThread().isInterrupted();
        throw ranOut && previous != null && previous.fromNode() ? timedOut(previous) : gaveUp;
      }
      previous = failure;
    }
  }

  /** Asks for the addresses of all nodes, and waits for them. */
  void discoverNodesNow() {
    learn(call(ClusterServiceGrpc.getDescribeClusterMethod(), ADDRESSES));
  }

  private void learn(DescribeClusterResponse response) {
    connections.learn(
        response.getNodesList().stream()
            .map(node -> FromProto.nodeAddress(node.getAddress()).server())
            .collect(Collectors.toSet()));
  }

  /** Refreshes the node list if that is due, so that a client can outlive its bootstrap nodes. */
  void discoverNodes(Channel from) {
    if (!connections.isDiscoveryDue()) {
      return;
    }
    ClientCalls.asyncUnaryCall(
        from.newCall(
            ClusterServiceGrpc.getDescribeClusterMethod(),
            CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)),
        ADDRESSES,
        new StreamObserver<DescribeClusterResponse>() {
          @Override
          public void onNext(DescribeClusterResponse response) {
            learn(response);
          }

          @Override
          public void onError(Throwable failure) {
            // The next refresh retries.
          }

          @Override
          public void onCompleted() {}
        });
  }

  private CallOptions options(long started, int attempts) {
    long left = timeout.toMillis() - elapsedMillis(started);
    long attempt = Math.max(ATTEMPT_MILLIS_MIN, timeout.toMillis() / attempts);
    return CallOptions.DEFAULT.withDeadlineAfter(
        Math.max(1, Math.min(left, attempt)), TimeUnit.MILLISECONDS);
  }

  private void pause(
      long started, int failures, Set<ServerAddress> tried, boolean reached, CallFailure last) {
    long elapsed = elapsedMillis(started);
    // Try every node once before backing off.
    long pause =
        failures < connections.nodeCount() && !last.fromNode()
            ? 0
            : Math.max(
                last.retryAfterMillis(),
                Backoff.millis(failures, PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX));
    long limit =
        !reached && connections.isConnectionRefusedEverywhere()
            ? Math.min(UNREACHABLE_MILLIS_MAX, timeout.toMillis())
            : timeout.toMillis();
    if (elapsed + pause >= limit) {
      throw reached ? timedOut(last) : unreachable(tried, last);
    }
    try {
      Thread.sleep(pause);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FunesException(ErrorCode.TIMEOUT, "interrupted: " + last.message(), e);
    }
  }

  private FunesException timedOut(CallFailure last) {
    return new FunesException(
        last.code() == ErrorCode.UNREACHABLE ? ErrorCode.TIMEOUT : last.code(),
        "timed out after %d ms: %s".formatted(timeout.toMillis(), last.message()),
        last.cause());
  }

  static FunesException unreachable(Set<ServerAddress> tried, CallFailure last) {
    return new FunesException(
        ErrorCode.UNREACHABLE,
        "no node could be reached at %s: %s"
            .formatted(
                tried.stream().map(ServerAddress::toString).collect(Collectors.joining(", ")),
                last.message()),
        last.cause());
  }

  private static long elapsedMillis(long started) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started);
  }
}

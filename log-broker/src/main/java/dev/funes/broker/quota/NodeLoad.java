package dev.funes.broker.quota;

import dev.funes.security.SecurityView;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The quotas that all connections of a node share: the number of client connections, the request
 * bytes in flight, the buffered fetch responses and the usage of each principal. Thread-safe.
 */
public final class NodeLoad {
  private static final int TICK_MILLIS = 500;

  private final BrokerLimits limits;
  private final InFlightLimiter fromClients;

  /**
   * Forwarded requests have their own limit. With a shared one, two nodes that are full of requests
   * for each other would deadlock.
   */
  private final InFlightLimiter fromNodes;

  private final FetchBytes fetches;
  private final PrincipalQuotas principals;
  private final AtomicInteger connections = new AtomicInteger();

  /** A node on which no principal has a quota. */
  public NodeLoad(BrokerLimits limits) {
    this(limits, new PrincipalQuotas(() -> SecurityView.EMPTY, Set.of(), () -> 0, Runnable::run));
  }

  public NodeLoad(BrokerLimits limits, PrincipalQuotas principals) {
    this.principals = principals;
    this.limits = limits;
    this.fromClients = new InFlightLimiter(limits.inFlightBytesMax());
    this.fromNodes = new InFlightLimiter(limits.inFlightBytesMax());
    this.fetches = new FetchBytes(limits.fetchBytesMax());
  }

  /** Starts the periodic task that resumes waiting streams and removes idle principals. */
  public void start(ScheduledExecutorService timer) {
    var _ =
        timer.scheduleWithFixedDelay(
            () -> {
              fromClients.tick();
              fromNodes.tick();
              principals.removeIdle();
            },
            TICK_MILLIS,
            TICK_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  BrokerLimits limits() {
    return limits;
  }

  PrincipalQuotas principals() {
    return principals;
  }

  InFlightLimiter fromClients() {
    return fromClients;
  }

  InFlightLimiter fromNodes() {
    return fromNodes;
  }

  /** Returns the node's accounting of buffered fetch responses. */
  public FetchBytes fetches() {
    return fetches;
  }

  /** Takes a slot for a client connection. Returns false if none is free. */
  boolean admit() {
    int before = connections.getAndUpdate(n -> n < limits.connectionsMax() ? n + 1 : n);
    return before < limits.connectionsMax();
  }

  /** Releases a slot. */
  void leave() {
    connections.decrementAndGet();
  }
}

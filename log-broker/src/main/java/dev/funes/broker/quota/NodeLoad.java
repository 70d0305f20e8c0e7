package dev.funes.broker.quota;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** What all connections of a node share: how many there may be, and the bytes they may hold. */
public final class NodeLoad {
  private static final int TICK_MILLIS = 500;

  private final BrokerLimits limits;
  private final InFlightLimiter fromClients;

  /**
   * Of its own: two nodes that are full of requests for each other must still take those that the
   * other has passed on, or neither would ever get an answer.
   */
  private final InFlightLimiter fromNodes;

  private final FetchBytes fetches;
  private final AtomicInteger connections = new AtomicInteger();

  public NodeLoad(BrokerLimits limits) {
    this.limits = limits;
    this.fromClients = new InFlightLimiter(limits.inFlightBytesMax());
    this.fromNodes = new InFlightLimiter(limits.inFlightBytesMax());
    this.fetches = new FetchBytes(limits.fetchBytesMax());
  }

  public void start(ScheduledExecutorService timer) {
    var _ =
        timer.scheduleWithFixedDelay(
            () -> {
              fromClients.tick();
              fromNodes.tick();
            },
            TICK_MILLIS,
            TICK_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  BrokerLimits limits() {
    return limits;
  }

  InFlightLimiter fromClients() {
    return fromClients;
  }

  InFlightLimiter fromNodes() {
    return fromNodes;
  }

  public FetchBytes fetches() {
    return fetches;
  }

  /** Takes a place for a client's connection; false when none is left. */
  boolean admit() {
    int before = connections.getAndUpdate(n -> n < limits.connectionsMax() ? n + 1 : n);
    return before < limits.connectionsMax();
  }

  /** Gives the place back. */
  void leave() {
    connections.decrementAndGet();
  }
}

package dev.funes.kafka.transport;

import dev.funes.broker.quota.BrokerLimits;
import dev.funes.listener.CloseLog;
import dev.funes.listener.MemoryBudget;
import java.time.InstantSource;

/**
 * What all connections of a listener share.
 *
 * @param requests counts requests from their first byte until their response is ready
 * @param responses counts responses until they have been written to the socket
 */
record KafkaTransport(
    ApiTable apis,
    BrokerLimits limits,
    MemoryBudget requests,
    MemoryBudget responses,
    CloseLog log) {
  /** Leaves space for the largest request or response, whatever the configuration. */
  private static final long BUDGET_BYTES_MIN = 48 << 20;

  /** The budgets exceed the broker's limits, which slow clients down before any is evicted. */
  static KafkaTransport of(ApiTable apis, BrokerLimits limits, InstantSource clock) {
    return new KafkaTransport(
        apis,
        limits,
        new MemoryBudget(Math.max(BUDGET_BYTES_MIN, 8 * limits.inFlightBytesMax())),
        new MemoryBudget(Math.max(BUDGET_BYTES_MIN, 2 * limits.fetchBytesMax())),
        new CloseLog(KafkaServer.PROTOCOL, clock));
  }
}

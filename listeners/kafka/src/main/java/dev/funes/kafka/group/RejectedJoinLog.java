package dev.funes.kafka.group;

import dev.funes.broker.BrokerError;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why a join was rejected where clients do not show it, at most every 10 s. Thread-safe. */
public final class RejectedJoinLog {
  private static final Logger LOG = LoggerFactory.getLogger(RejectedJoinLog.class);
  private static final long INTERVAL_MILLIS = 10_000;

  private final InstantSource clock;
  private final AtomicLong warnedMillis = new AtomicLong();

  public RejectedJoinLog(InstantSource clock) {
    this.clock = clock;
  }

  public void warn(ApiKeys api, BrokerError error) {
    long now = clock.millis();
    long warned = warnedMillis.get();
    if (now - warned >= INTERVAL_MILLIS && warnedMillis.compareAndSet(warned, now)) {
      LOG.warn("rejected a {} request: {}", api.name, error.message());
    }
  }
}

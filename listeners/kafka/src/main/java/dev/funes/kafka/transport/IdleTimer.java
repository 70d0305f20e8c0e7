package dev.funes.kafka.transport;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Closes a connection without traffic. Only the channel's event loop calls it. */
final class IdleTimer {
  /** Kafka's default. Its Java clients close an idle connection a minute earlier. */
  static final Duration TIMEOUT = Duration.ofMinutes(10);

  private final Channel channel;
  private final BooleanSupplier waitsForNode;
  private long resetNanos;
  private @Nullable Future<?> check;

  /**
   * @param waitsForNode true while the client is waiting for the node, which is not being idle
   */
  IdleTimer(Channel channel, BooleanSupplier waitsForNode) {
    this.channel = channel;
    this.waitsForNode = waitsForNode;
  }

  void start() {
    reset();
    check();
  }

  void reset() {
    resetNanos = now();
  }

  void stop() {
    if (check != null) {
      check.cancel(false);
    }
  }

  private void check() {
    if (waitsForNode.getAsBoolean()) {
      reset();
    }
    long leftNanos = TIMEOUT.toNanos() - (now() - resetNanos);
    if (leftNanos > 0) {
      check = channel.eventLoop().schedule(this::check, leftNanos, TimeUnit.NANOSECONDS);
    } else {
      var _ = channel.close();
    }
  }

  private long now() {
    return channel.eventLoop().ticker().nanoTime();
  }
}

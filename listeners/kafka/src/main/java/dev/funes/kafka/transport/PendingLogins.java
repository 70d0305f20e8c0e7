package dev.funes.kafka.transport;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Limits the number and the lifetime of the connections that have not authenticated. They take no
 * slot of {@code connections-max}, and the oldest gives way to a new one, so they cannot lock out
 * other clients. Thread-safe.
 */
final class PendingLogins {
  static final Duration LIFETIME = Duration.ofSeconds(30);

  private final int countMax;
  private final SequencedMap<Channel, Consumer<String>> pending = new LinkedHashMap<>();

  PendingLogins(int countMax) {
    this.countMax = countMax;
  }

  /**
   * @param overLimit receives the reason, on the event loop, if the connection reaches a limit
   */
  synchronized void add(Channel channel, Consumer<String> overLimit) {
    pending.put(channel, overLimit);
    if (pending.size() > countMax) {
      end(pending.firstEntry().getKey(), "more than " + countMax + " connections await a login");
    }
    Future<?> timeout =
        channel
            .eventLoop()
            .schedule(
                () -> end(channel, "it did not authenticate in " + LIFETIME.toSeconds() + " s"),
                LIFETIME.toMillis(),
                TimeUnit.MILLISECONDS);
    var _ =
        channel
            .closeFuture()
            .addListener(
                _ -> {
                  timeout.cancel(false);
                  remove(channel);
                });
  }

  synchronized void remove(Channel channel) {
    pending.remove(channel);
  }

  private synchronized void end(Channel channel, String reason) {
    Consumer<String> overLimit = pending.remove(channel);
    if (overLimit != null) {
      channel.eventLoop().execute(() -> overLimit.accept(reason));
    }
  }
}

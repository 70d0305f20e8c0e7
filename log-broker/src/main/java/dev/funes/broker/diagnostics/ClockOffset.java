package dev.funes.broker.diagnostics;

import dev.funes.broker.PeerClient;
import dev.funes.cluster.NodeId;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * How far one clock is ahead of another.
 *
 * @param uncertaintyMillis the true offset differs by at most this much
 */
record ClockOffset(double millis, double uncertaintyMillis) {
  static final ClockOffset ZERO = new ClockOffset(0, 0);

  /** The first round trip also pays for the connection. */
  private static final int ROUND_TRIPS = 3;

  /** The other clock was read at some time between sending and receiving. */
  static ClockOffset of(long sentMicros, long roundTripMicros, long otherMicros) {
    double half = roundTripMicros / 2.0;
    return new ClockOffset((otherMicros - sentMicros - half) / 1_000, half / 1_000);
  }

  /** Measures a node's clock by the fastest of a few round trips. Empty if it does not respond. */
  static CompletableFuture<Optional<ClockOffset>> measure(
      PeerClient peers, NodeId node, InstantSource clock) {
    Queue<ClockOffset> measured = new ConcurrentLinkedQueue<>();
    CompletableFuture<Boolean> trips = CompletableFuture.completedFuture(true);
    for (int i = 0; i < ROUND_TRIPS; i++) {
      trips = trips.thenCompose(_ -> roundTrip(peers, node, clock)).thenApply(measured::add);
    }
    return trips
        .completeOnTimeout(false, DiagnosticSources.READ_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .handle((_, _) ->
            measured.stream().min(Comparator.comparingDouble(ClockOffset::uncertaintyMillis)));
  }

  private static CompletableFuture<ClockOffset> roundTrip(
      PeerClient peers, NodeId node, InstantSource clock) {
    long startNanos = System.nanoTime();
    long sentMicros = micros(clock.instant());
    return HostReports.ask(peers, node, false)
        .thenApply(report ->
            of(sentMicros, (System.nanoTime() - startNanos) / 1_000, report.getTimeMicros()));
  }

  static long micros(Instant time) {
    return ChronoUnit.MICROS.between(Instant.EPOCH, time);
  }

  /** The offset from another clock, which was measured against the same one as this. */
  ClockOffset from(ClockOffset other) {
    return new ClockOffset(millis - other.millis, uncertaintyMillis + other.uncertaintyMillis);
  }
}

package dev.funes.cli.perf;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Divides a target rate among clients.
 *
 * @param ratePerSecond the total rate, or 0 for no limit
 */
record RateShare(long ratePerSecond, int clients) {
  /** Returns a factory that creates one client's pacer for each phase. */
  Function<PerfPhase, SendPacer> ofClient(int client) {
    @Nullable SendSchedule schedule =
        ratePerSecond == 0 ? null : new SendSchedule(ratePerSecond, clients, client);
    return phase -> new SendPacer(phase, schedule, phase.recordsMax(clients, client));
  }
}

package dev.funes.cli.perf;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * How several clients share a rate.
 *
 * @param ratePerSecond of all together; 0 for as fast as possible
 */
record RateShare(long ratePerSecond, int clients) {
  /** What makes the pacer of one client in each phase. */
  Function<PerfPhase, SendPacer> ofClient(int client) {
    @Nullable SendSchedule schedule =
        ratePerSecond == 0 ? null : new SendSchedule(ratePerSecond, clients, client);
    return phase -> new SendPacer(phase, schedule, phase.recordsMax(clients, client));
  }
}

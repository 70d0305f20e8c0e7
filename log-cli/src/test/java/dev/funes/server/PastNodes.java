package dev.funes.server;

import dev.funes.raft.FatalHandler;
import dev.funes.time.HostClock;
import java.time.Duration;
import java.util.function.UnaryOperator;

/** Starts nodes whose clocks are behind, so that they leave old data. */
public final class PastNodes {
  private PastNodes() {}

  public static FunesNode start(NodeConfig config, FatalHandler fatal, Duration age) {
    HostClock host =
        new HostClock() {
          @Override
          public long wallMicros() {
            return HostClock.SYSTEM.wallMicros() - age.toMillis() * 1_000;
          }

          @Override
          public long monotonicMicros() {
            return HostClock.SYSTEM.monotonicMicros();
          }
        };
    return FunesNode.start(config, fatal, 0, false, UnaryOperator.identity(), host);
  }
}

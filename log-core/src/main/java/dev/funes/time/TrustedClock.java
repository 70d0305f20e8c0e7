package dev.funes.time;

import java.time.InstantSource;

/** See {@link ClusterTime#of}. */
record TrustedClock(InstantSource steady) implements ClusterTime {
  @Override
  public long millis() {
    return steady.millis();
  }

  @Override
  public ClockStatus status() {
    return ClockStatus.RIGHT;
  }

  @Override
  public InstantSource wall() {
    return steady;
  }

  @Override
  public Moment moment() {
    return Moment.at(millis());
  }
}

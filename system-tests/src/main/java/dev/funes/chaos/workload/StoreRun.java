package dev.funes.chaos.workload;

import dev.funes.chaos.history.EventLog;
import dev.funes.chaos.history.StoreOp;
import dev.funes.client.Admin;
import dev.funes.client.RemoteRecords;
import java.time.Duration;
import java.util.SplittableRandom;

/** The shared state of the clients that use the object store. Thread-safe. */
record StoreRun(WorkloadContext shared, EventLog<StoreOp> log, Admin admin) {
  /** Long enough for an uploaded segment to be on the nodes too for several seconds. */
  static final Duration LOCAL_RETENTION = Duration.ofSeconds(12);

  long now() {
    return shared.clock.nanos();
  }

  SplittableRandom random(String client) {
    return new SplittableRandom(shared.info.seed() ^ client.hashCode());
  }

  /** The first offset of a tiered partition that is on the nodes. */
  long localStartOffset(int partition) {
    RemoteRecords remote = admin.describeTopic(StoreOp.TIERED_TOPIC).remoteRecords().get(partition);
    return remote == null ? 0 : remote.localStartOffset();
  }
}

package dev.funes.chaos.workload;

import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Polls the consumer groups' committed offsets. */
final class StoredWatcher extends WorkloadClient {
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long NONE = -1;

  private final WorkloadContext shared;
  private final List<String> groups;
  private final Duration interval;

  StoredWatcher(WorkloadContext shared, String name, List<String> groups, Duration interval) {
    super(shared, name);
    this.interval = interval;
    this.shared = shared;
    this.groups = groups;
  }

  @Override
  void run() {
    try (Admin admin = Admin.open(shared.access.user().servers(shared.servers()).build())) {
      while (!isStopped()) {
        groups.forEach(group -> poll(admin, group));
        pause(interval.toMillis());
      }
      groups.forEach(group -> poll(admin, group));
    }
  }

  private void poll(Admin admin, String group) {
    long invoked = log.now();
    try {
      Map<TopicPartition, Long> stored = new HashMap<>();
      admin.committedOffsets(group).forEach(each -> stored.put(each.partition(), each.offset()));
      // Record missing offsets too: one that disappears has moved backwards.
      shared.numbers.forEach((partition, part) ->
          log.stored(invoked, group, part, stored.getOrDefault(partition, NONE)));
    } catch (FunesException e) {
      reportIfFatal(e);
      LockSupport.parkNanos(PAUSE_NANOS); // no result to record
    }
  }
}

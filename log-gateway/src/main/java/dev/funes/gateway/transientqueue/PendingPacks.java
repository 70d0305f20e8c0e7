package dev.funes.gateway.transientqueue;

import dev.funes.broker.quota.SpoolAccount;
import dev.funes.record.LogRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Collects the records that are being saved, and divides them into packs. Queues with many records
 * get their own pack, so that a queue with few does not keep theirs. Not thread-safe.
 */
final class PendingPacks {
  private static final int BYTES_MAX = 1 << 20;
  private static final int OWN_PACK_BYTES_MIN = BYTES_MAX / 8;

  private static final class Group {
    final List<LogRecord> records = new ArrayList<>();
    long bytes;
  }

  private final TransientQueueMemory memory;
  private final SpoolAccount account;
  private final Map<Set<SavedBacklog>, Group> groups = new HashMap<>();
  private long bytes;

  PendingPacks(TransientQueueMemory memory, SpoolAccount account) {
    this.memory = memory;
    this.account = account;
  }

  void add(LogRecord record, Set<SavedBacklog> queues) {
    Group group = groups.computeIfAbsent(queues, _ -> new Group());
    int size = TransientQueueRecord.sizeBytes(record);
    group.records.add(record);
    group.bytes += size;
    bytes += size;
  }

  boolean isFull() {
    return bytes >= BYTES_MAX;
  }

  /** Gives the records, which lie in this range, to their queues. */
  void flush(long from, long until) {
    List<LogRecord> rest = new ArrayList<>();
    Set<SavedBacklog> others = new HashSet<>();
    groups.forEach((queues, group) -> {
      if (group.bytes >= OWN_PACK_BYTES_MIN) {
        pack(from, until, group.records, queues);
      } else {
        rest.addAll(group.records);
        others.addAll(queues);
      }
    });
    rest.sort(Comparator.comparingLong(LogRecord::offset));
    pack(from, until, rest, others);
    groups.clear();
    bytes = 0;
  }

  private void pack(long from, long until, List<LogRecord> records, Set<SavedBacklog> queues) {
    List<SavedBacklog> needing = queues.stream().filter(each -> each.needs(from, until)).toList();
    if (!needing.isEmpty()) {
      var pack = new SavedPack(from, until, records, account);
      memory.countSaved(1, pack.sizeBytes());
      needing.forEach(each -> each.add(pack));
    }
  }
}

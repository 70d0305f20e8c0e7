package dev.funes.cli.backup;

import dev.funes.broker.Policies;
import dev.funes.broker.policy.PolicySet;
import dev.funes.cli.format.SizeFormat;
import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import dev.funes.client.Cut;
import dev.funes.client.LogPosition;
import dev.funes.client.TopicPartition;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogUpdate;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the messages that restored queues and groups would not get, before anything is written. */
record RestoreLosses(Admin admin, TopicInBackup source, RestoreTarget target) {
  /** A message that expires this soon has no time to reach a consumer. */
  private static final long SOON_MILLIS = 60_000;

  /** Returns one line for each loss, with the way to avoid it. */
  List<String> find(RestoredQueues queues, RestoredGroups groups) throws IOException {
    List<String> losses = new ArrayList<>();
    Policies policies =
        PolicySet.EMPTY.with(CatalogUpdate.between(Catalog.EMPTY, source.catalog()));
    long soonMillis = admin.clusterTime().toEpochMilli() + SOON_MILLIS;
    for (QueueInBackup queue : queues.missing()) {
      long expired = queue.countExpired(policies, soonMillis);
      if (expired > 0) {
        losses.add(
            "%s would drop messages whose time to live has ended: up to %s; --no-ttl keeps them"
                .formatted(queue.title(), SizeFormat.count(expired)));
      }
      if (target.isKept() && !queue.isStream()) {
        Map<Integer, Long> held = new TreeMap<>();
        for (int partition = 0; partition < source.partitions().size(); partition++) {
          held.put(partition, source.state(queue.stored(), partition).figures().heldOffset());
        }
        addRemoved(losses, queue.title(), held);
      }
    }
    if (target.isKept()) {
      for (var group : groups.missing().entrySet()) {
        addRemoved(
            losses,
            "group " + group.getKey(),
            group.getValue().stream()
                .filter(each -> each.partition().partition() < source.partitions().size())
                .collect(
                    Collectors.toMap(
                        each -> each.partition().partition(), CommittedOffset::offset)));
      }
    }
    return losses;
  }

  /**
   * Compares the topic with the backup.
   *
   * @param needed by partition, the first offset that the reader needs
   */
  private void addRemoved(List<String> losses, String reader, Map<Integer, Long> needed)
      throws IOException {
    Cut starts = admin.cut(List.of(target.topic()), new LogPosition.Start());
    long removed = 0;
    for (var each : needed.entrySet()) {
      var partition = new TopicPartition(target.topic(), each.getKey());
      long from = each.getValue();
      long end = source.partitions().get(each.getKey()).endOffset();
      // Compaction removes only records that have a successor.
      long to = source.topic().isCompacted() ? Math.min(end, starts.offset(partition)) : end;
      if (from < to) {
        long first = Math.max(from, starts.offset(partition));
        long kept =
            first >= to
                ? 0
                : admin.countRecords(
                    Cut.of(Map.of(partition, first)), Cut.of(Map.of(partition, to)));
        removed += Math.max(0, source.count(each.getKey(), from, to) - kept);
      }
    }
    if (removed > 0) {
      losses.add(
          "%s would miss records that the topic no longer has: up to %s; a copy with --as NAME has them"
              .formatted(reader, SizeFormat.count(removed)));
    }
  }
}

package dev.funes.chaos.workload;

import dev.funes.chaos.history.KeyedOp;
import dev.funes.chaos.history.RecordValue;
import dev.funes.chaos.history.StoreOp;
import dev.funes.chaos.history.StoreOp.Contents;
import dev.funes.chaos.history.StoreOp.Found;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.CommittedOffset;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.client.Isolation;
import dev.funes.client.LogPosition;
import dev.funes.client.OffsetReset;
import dev.funes.client.TopicInfo;
import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Reads all topics and committed offsets of a restored cluster. */
record RestoredReads(WorkloadContext shared) {
  private static final Duration POLL = Duration.ofMillis(200);

  /** Returns as much as it could read in the time that a cluster has to heal. */
  List<Contents> readAll(ClientConfig.Builder client) {
    // Retention can overtake the read. The check compares the new start with that of the source.
    try (Consumer consumer =
            Consumer.open(
                client.isolation(Isolation.READ_COMMITTED).offsetReset(OffsetReset.START).build(),
                null);
        Admin admin = Admin.open(client.isolation(Isolation.READ_UNCOMMITTED).build())) {
      Map<TopicPartition, Long> ends = endOffsets(admin);
      consumer.assign(ends.keySet());
      consumer.seekToBeginning(ends.keySet());
      // These offsets lie beyond open transactions, so the read waits until those are aborted.
      consumer.stopAt(ends);
      Map<TopicPartition, List<Found>> records = read(consumer);
      Map<TopicPartition, Long> starts = consumer.startOffsets();
      Map<TopicPartition, Map<String, Long>> offsets = groupOffsets(admin);
      List<Contents> all = new ArrayList<>();
      ends.forEach((name, end) ->
          all.add(
              new Contents(
                  name.topic(),
                  name.partition(),
                  starts.getOrDefault(name, 0L),
                  end,
                  records.getOrDefault(name, List.of()),
                  offsets.getOrDefault(name, Map.of()))));
      return all;
    }
  }

  private static Map<TopicPartition, Long> endOffsets(Admin admin) {
    Map<TopicPartition, LogPosition> all = new HashMap<>();
    for (TopicInfo topic : admin.listTopics()) {
      for (int i = 0; i < topic.partitionCount(); i++) {
        all.put(new TopicPartition(topic.name(), i), new LogPosition.End());
      }
    }
    Map<TopicPartition, Long> ends = new HashMap<>();
    admin.listOffsets(all).forEach((name, end) -> ends.put(name, end.offset()));
    return ends;
  }

  private Map<TopicPartition, List<Found>> read(Consumer consumer) {
    Map<TopicPartition, List<Found>> records = new HashMap<>();
    long deadline =
        shared.clock.nanos() + TimeUnit.SECONDS.toNanos(shared.info.limits().healSeconds());
    while (!consumer.atEnd() && shared.clock.nanos() < deadline) {
      for (ConsumedRecord each : consumer.poll(POLL)) {
        records
            .computeIfAbsent(each.topicPartition(), _ -> new ArrayList<>())
            .add(new Found(each.offset(), id(each)));
      }
    }
    return records;
  }

  private Map<TopicPartition, Map<String, Long>> groupOffsets(Admin admin) {
    Map<TopicPartition, Map<String, Long>> offsets = new HashMap<>();
    for (String group : shared.groups) {
      for (CommittedOffset each : admin.committedOffsets(group)) {
        offsets.computeIfAbsent(each.partition(), _ -> new HashMap<>()).put(group, each.offset());
      }
    }
    return offsets;
  }

  /** Each workload has its own format. */
  private long id(ConsumedRecord consumed) {
    byte[] value = consumed.record().value();
    if (shared.numbers.containsKey(consumed.topicPartition())) {
      return value != null && RecordValue.parse(value) instanceof RecordValue.Parsed.Good good
          ? good.value().key()
          : IdValues.CORRUPT;
    }
    KeyedOp.Seen keyed = KeyedRecord.of(consumed.record()).seenAt(consumed.offset());
    if (keyed.id() >= 0 && keyed.intact()) {
      return keyed.id();
    }
    return (consumed.topicPartition().topic().equals(StoreOp.TIERED_TOPIC)
            ? IdValues.LARGE
            : IdValues.SMALL)
        .id(value);
  }
}

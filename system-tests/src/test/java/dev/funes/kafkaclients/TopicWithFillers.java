package dev.funes.kafkaclients;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.client.Admin;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicSettings;
import dev.funes.log.PartitionLog;
import dev.funes.record.Filler;
import dev.funes.record.RecordBatch;
import dev.funes.replication.node.Replica;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A topic whose one partition is compacted to the value "b" at offset 1 and "a2" at offset 3, with
 * fillers at the offsets 0, 2 and 4.
 */
record TopicWithFillers(String name) {
  private static final Map<String, String> COMPACT_SOON =
      Map.of(
          "cleanup.policy", "compact",
          "segment.ms", "1000",
          "min.cleanable.dirty.ratio", "0",
          "delete.retention.ms", "0");

  void create(Admin admin, Producer producer) {
    admin.createTopic(name, 1, TopicSettings.DEFAULTS);
    append(producer, "a", "a1");
    append(producer, "b", "b");
    append(producer, "c", "c");
    append(producer, "a", "a2");
    append(producer, "c", null);
    admin.alterTopicConfigs(name, COMPACT_SOON, List.of(), /* allowDataLoss= */ true);
  }

  boolean isCompactedOn(Replica replica) {
    PartitionLog log = replica.log(replica.view().topic(name).partition(0));
    return List.of(0, 2, 4).stream()
        .allMatch(offset ->
            log.stored(offset, 1) instanceof PartitionLog.Fetch.Batches read
                && Filler.is(RecordBatch.split(read.bytes()).getFirst()));
  }

  /** Waits for the response, so that every record has a batch of its own. */
  private void append(Producer producer, String key, @Nullable String value) {
    byte[] bytes = value == null ? null : value.getBytes(UTF_8);
    producer.send(ProducerRecord.of(name, key.getBytes(UTF_8), bytes)).join();
  }
}

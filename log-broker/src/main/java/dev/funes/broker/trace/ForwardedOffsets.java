package dev.funes.broker.trace;

import dev.funes.broker.BrokerException;
import dev.funes.broker.DeathHistory;
import dev.funes.broker.Isolation;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.Queue;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Accounts for all dead letters that a queue has forwarded. That a record is missing from the
 * current target proves nothing by itself, because the policy or the bindings may have changed.
 * Each topic is read once per request. One thread uses it.
 */
final class ForwardedOffsets {
  private static final long DEAD_LETTERS_MAX = 10_000;
  private static final long REQUEST_BYTES_MAX = 16 << 20;

  private final TraceCall call;
  private final Map<Long, Set<DeathHistory.Origin>> originsByTopicId = new HashMap<>();
  private long bytesLeft = REQUEST_BYTES_MAX;

  ForwardedOffsets(TraceCall call) {
    this.call = call;
  }

  /**
   * True if the targets have every dead letter that left the record's partition, and it is none of
   * them.
   */
  boolean exclude(FoundRecord record, Queue queue, long departed, Collection<Topic> targets) {
    if (departed > DEAD_LETTERS_MAX) {
      return false;
    }
    Set<Long> offsets = new HashSet<>();
    for (Topic target : targets) {
      for (var origin : originsByTopicId.computeIfAbsent(target.topicId(), _ -> read(target))) {
        if (origin.queueId() == queue.getQueueId()
            && origin.partition() == record.shown().getPartition()
            && origin.offset() >= 0) {
          offsets.add(origin.offset());
        }
      }
    }
    return offsets.size() == departed && !offsets.contains(record.shown().getOffset());
  }

  private Set<DeathHistory.Origin> read(Topic topic) {
    Set<DeathHistory.Origin> origins = ConcurrentHashMap.newKeySet();
    List<Integer> partitions = topic.partitions().map(PartitionId::partition).toList();
    try {
      for (Span span : SearchRange.since(call, topic, partitions, 0).spans()) {
        if (span.length() > 0 && bytesLeft > 0) {
          bytesLeft -=
              call.read(
                      topic,
                      span,
                      Isolation.READ_UNCOMMITTED,
                      bytesLeft,
                      record -> {
                        DeathHistory.Origin origin = DeathHistory.of(record.headers()).origin();
                        if (origin != null) {
                          origins.add(origin);
                        }
                        return true;
                      })
                  .bytes();
        }
      }
      return origins;
    } catch (BrokerException unreadable) {
      return Set.of();
    }
  }
}

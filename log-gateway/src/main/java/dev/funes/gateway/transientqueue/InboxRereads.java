package dev.funes.gateway.transientqueue;

import dev.funes.broker.BrokerError;
import dev.funes.record.LogRecord;
import dev.funes.time.ClusterTime;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;

/**
 * Reads the inbox again for transient queues whose next message is not in memory. The queues take
 * turns, one chunk each, and few read at once. Confined to the thread of {@link TransientQueues}.
 */
final class InboxRereads {
  private static final int READS_MAX = 4;
  private static final int CHUNK_BYTES_MIN = 16 << 10;
  private static final int CHUNK_BYTES_MAX = 1 << 20;

  private final ClusterTime time;
  private final InboxReader inbox;
  private final TransientQueueMemory memory;
  private final TransientQueueMeters meters;
  private final SequencedSet<LiveTransientQueue> waiting = new LinkedHashSet<>();
  private final Map<LiveTransientQueue, PartitionFollower> reading = new HashMap<>();

  InboxRereads(
      ClusterTime time,
      InboxReader inbox,
      TransientQueueMemory memory,
      TransientQueueMeters meters) {
    this.time = time;
    this.inbox = inbox;
    this.memory = memory;
    this.meters = meters;
  }

  void request(LiveTransientQueue queue) {
    if (!reading.containsKey(queue)) {
      waiting.add(queue);
      startReads();
    }
  }

  void cancel(LiveTransientQueue queue) {
    waiting.remove(queue);
    PartitionFollower follower = reading.remove(queue);
    if (follower != null) {
      follower.close();
      startReads();
    }
  }

  private void startReads() {
    while (reading.size() < READS_MAX && !waiting.isEmpty()) {
      LiveTransientQueue queue = waiting.removeFirst();
      long offset = queue.missingOffset();
      if (offset != TransientQueueMessages.NONE) {
        int bytes = Math.clamp(memory.allowanceBytes() / 2, CHUNK_BYTES_MIN, CHUNK_BYTES_MAX);
        PartitionFollower follower = inbox.reread(offset, bytes, new Chunk(queue, offset));
        reading.put(queue, follower);
        meters.rereads.increment();
        follower.start();
      }
    }
  }

  private final class Chunk implements PartitionFollower.Reader {
    private final LiveTransientQueue queue;
    private final long offset;

    Chunk(LiveTransientQueue queue, long offset) {
      this.queue = queue;
      this.offset = offset;
    }

    @Override
    public void read(List<LogRecord> records, long nextOffset) {
      cancel(queue);
      List<TransientQueueRecord> own =
          records.stream()
              .filter(record -> TransientQueueRecord.addressees(record).contains(queue.id()))
              .map(record -> TransientQueueRecord.of(record, time))
              .toList();
      queue.reread(offset, own, nextOffset);
    }

    @Override
    public void lost(BrokerError error) {
      cancel(queue);
      if (queue.missingOffset() == offset) {
        queue.lose(error);
      } else {
        queue.dispatch(); // It was purged meanwhile.
      }
    }
  }
}

package dev.funes.gateway.transientqueue;

import dev.funes.broker.BrokerError;
import dev.funes.record.LogRecord;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;

/**
 * Reads the inbox again for taps whose next message is not in memory. The taps take turns, one
 * chunk each, and few read at once. Confined to the thread of the taps.
 */
final class InboxRereads {
  private static final int READS_MAX = 4;
  private static final int CHUNK_BYTES_MIN = 16 << 10;
  private static final int CHUNK_BYTES_MAX = 1 << 20;

  private final InboxReader inbox;
  private final TransientQueueMemory memory;
  private final TransientQueueMeters meters;
  private final SequencedSet<LiveTransientQueue> waiting = new LinkedHashSet<>();
  private final Map<LiveTransientQueue, PartitionFollower> reading = new HashMap<>();

  InboxRereads(InboxReader inbox, TransientQueueMemory memory, TransientQueueMeters meters) {
    this.inbox = inbox;
    this.memory = memory;
    this.meters = meters;
  }

  void request(LiveTransientQueue tap) {
    if (!reading.containsKey(tap)) {
      waiting.add(tap);
      startReads();
    }
  }

  void cancel(LiveTransientQueue tap) {
    waiting.remove(tap);
    PartitionFollower follower = reading.remove(tap);
    if (follower != null) {
      follower.close();
      startReads();
    }
  }

  private void startReads() {
    while (reading.size() < READS_MAX && !waiting.isEmpty()) {
      LiveTransientQueue tap = waiting.removeFirst();
      long offset = tap.missingOffset();
      if (offset != TransientQueueMessages.NONE) {
        int bytes = Math.clamp(memory.allowanceBytes() / 2, CHUNK_BYTES_MIN, CHUNK_BYTES_MAX);
        PartitionFollower follower = inbox.reread(offset, bytes, new Chunk(tap, offset));
        reading.put(tap, follower);
        meters.rereads.increment();
        follower.start();
      }
    }
  }

  private final class Chunk implements PartitionFollower.Reader {
    private final LiveTransientQueue tap;
    private final long offset;

    Chunk(LiveTransientQueue tap, long offset) {
      this.tap = tap;
      this.offset = offset;
    }

    @Override
    public void read(List<LogRecord> records, long nextOffset) {
      cancel(tap);
      List<TransientQueueRecord> own =
          records.stream()
              .filter(record -> TransientQueueRecord.addressees(record).contains(tap.id()))
              .map(TransientQueueRecord::of)
              .toList();
      tap.reread(offset, own, nextOffset);
    }

    @Override
    public void lost(BrokerError error) {
      cancel(tap);
      if (tap.missingOffset() == offset) {
        tap.lose(error);
      } else {
        tap.dispatch(); // It was purged meanwhile.
      }
    }
  }
}
